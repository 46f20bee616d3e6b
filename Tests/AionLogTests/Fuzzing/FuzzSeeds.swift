import Foundation

/// The random inputs that fuzz tests try: a few when all tests run, more on request.
///
///     AION_REWRITE=1 AION_FUZZ_MINUTES=60 \
///       tools/test optimized only AionLogTests --filter ReaderFuzzTests
///     AION_SEEDS=20000000 tools/test optimized only AionLogTests --filter Fuzz
///     AION_SEEDS=20000000-40000000 tools/test optimized only AionLogTests --filter Fuzz
enum FuzzSeeds {
  static func range(usually count: UInt64) -> Range<UInt64> {
    let asked = ProcessInfo.processInfo.environment["AION_SEEDS"] ?? ""
    let bounds = asked.split(separator: "-").compactMap { UInt64($0) }
    switch bounds.count {
    case 1: return 0..<bounds[0]
    case 2 where bounds[0] <= bounds[1]: return bounds[0]..<bounds[1]
    default: return 0..<count
    }
  }
}

/// The processor time for one reader in a long run of `ReaderFuzzTests`.
///
/// `AION_FUZZ_MINUTES` is the time for all readers together. It is processor time, so that a busy
/// machine tries as many inputs.
struct FuzzTime {
  private static let minutes =
    ProcessInfo.processInfo.environment["AION_FUZZ_MINUTES"].flatMap { Double($0) }

  private let end: Double

  /// Nil unless a time is requested.
  init?() {
    guard let minutes = Self.minutes else { return nil }
    end = Self.used + minutes * 60 / Double(FuzzedReader.allCases.count)
  }

  var isOver: Bool { Self.used >= end }

  /// Seeds that no earlier run has tried.
  var seeds: Range<UInt64> { (UInt64(Date().timeIntervalSince1970) << 24)..<UInt64.max }

  /// The processor time of this thread, in seconds.
  private static var used: Double {
    var time = timespec()
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
    return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
  }
}
