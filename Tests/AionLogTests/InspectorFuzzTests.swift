import AionInspection
import AionLog
import AionModel
import AionRaft
import Foundation
import TestSupport
import Testing

/// Random damages to a data directory of fixtures/log, which `FrozenMemberTests` makes where it is
/// missing. `FuzzSeeds` says how to try more of them.
@Suite("The inspector on random damages")
struct InspectorFuzzTests {
  private static let parts: UInt64 = 4

  @Test("No reader traps, and no entry is missing without a word", .sweep, arguments: 0..<parts)
  func damages(part: UInt64) throws {
    let directory = try FuzzedDirectory()
    for seed in FuzzSeeds.range(usually: 400) where seed % Self.parts == part {
      var damage = RandomDamage(seed: seed)
      try directory.write(damage.inflicted(on: directory.whole))
      let found: InspectorFindings
      do { found = try InspectorFindings(in: directory.path) } catch is NotADataDirectory {
        continue
      }
      // Without the note of how far the log reached, a missing end leaves no trace.
      guard !damage.isSigned, !directory.hasChanged("reach"), found.report.verdict == .clean
      else { continue }
      let context: Comment = "seed \(seed): \(damage.words); \(found.report.lines)"
      #expect(found.entries == 60, context)
      #expect(found.overview.verdict == .clean, context)
    }
  }
}

/// What each reader says of a directory.
private struct InspectorFindings {
  var report: VerifyReport
  var overview: Overview
  /// Entries that can still be read, and those that the newest snapshot stands for.
  var entries: Int

  init(in path: String) throws {
    let data = try DataDirectory(path: path)
    report = VerifyReport(try Examination(of: data), of: data)
    overview = try Overview(of: try DataDirectory(path: path))
    _ = (report.lines, overview.lines, Listing(try Examination(of: data), of: data))
    var indexes = Set((report.snapshots.last.map { 1...$0 }).map(Array.init) ?? [])
    for form in [EntryWriter.Form.text, .json] {
      var options = EntryDump.Options()
      (options.form, options.hasOutcomes) = (form, form == .json)
      // To name the place that does not hold is an answer too.
      var dump = try? EntryDump(of: try DataDirectory(path: path), options) { _ in }
      _ = try? dump?.run()
    }
    if var stream = try? EntryStream(of: try DataDirectory(path: path), passesDamage: true) {
      while let run = try? stream.next() {
        indexes.formUnion(run.entries.map(\.index.rawValue))
      }
    }
    entries = indexes.count
    _ = try? LogStatistics(of: data).lines
    _ = try? StateAtMoment(of: data, at: nil).words
    _ = try? RepairPlan(for: data).lines(for: path)
  }
}

/// A data directory whose files are changed again and again.
private final class FuzzedDirectory {
  private let folder: TemporaryDirectory
  let whole: [String: [UInt8]]
  private var changed: Set<String> = []

  var path: String { folder.path + "/data" }

  init() throws {
    folder = try TemporaryDirectory()
    let frozen = Checkout.file("fixtures/log/member")
    try FileManager.default.copyItem(atPath: frozen.path, toPath: folder.path + "/data")
    var whole: [String: [UInt8]] = [:]
    for name in try FileManager.default.subpathsOfDirectory(atPath: folder.path + "/data") {
      if let bytes = try? Data(contentsOf: folder.file(name)) { whole[name] = [UInt8](bytes) }
    }
    self.whole = whole
  }

  /// Whether a file is not as it was before the last damage.
  func hasChanged(_ name: String) -> Bool {
    (try? Data(contentsOf: folder.file(name))).map { [UInt8]($0) } != whole[name]
  }

  func write(_ files: [String: [UInt8]]) throws {
    for name in Set(whole.keys).union(files.keys).union(changed) {
      guard files[name] != whole[name] || changed.contains(name) else { continue }
      if let bytes = files[name] {
        try Data(bytes).write(to: folder.file(name))
      } else {
        try? FileManager.default.removeItem(at: folder.file(name))
      }
      changed.insert(name)
    }
  }
}

/// One to four changes to the files of a directory.
private struct RandomDamage {
  private var generator: SplitMix64
  /// Whether checksums were made to hold again, so that what stands behind them is reached.
  private(set) var isSigned = false
  private(set) var words: [String] = []

  init(seed: UInt64) { generator = SplitMix64(seed: seed) }

  private mutating func number(below limit: Int) -> Int {
    Int(generator.next() % UInt64(max(1, limit)))
  }

  mutating func inflicted(on whole: [String: [UInt8]]) -> [String: [UInt8]] {
    var files = whole
    for _ in 0...number(below: 4) {
      let names = files.keys.sorted()
      let name = names[number(below: names.count)]
      guard let bytes = files[name], !bytes.isEmpty else { continue }
      let place = number(below: bytes.count)
      let kind = number(below: 16)
      words.append("\(name) \(kind) at \(place)")
      switch kind {
      case 0: files[name] = nil
      case 1: files[name] = Array(bytes[..<place])
      case 2: files[names[number(below: names.count)]] = bytes
      case 3: files[name] = Self.zeroed(bytes, from: place, to: place + 512)
      case 4: files[name] = bytes + bytes[place...]
      default:
        var forged = ForgedBytes(bytes: bytes)
        forged.bytes[place] = UInt8(truncatingIfNeeded: generator.next())
        if kind > 9, let header = forged.header(before: place) {
          forged.sign(headerAt: header)
          isSigned = true
        }
        files[name] = forged.bytes
      }
    }
    return files
  }

  private static func zeroed(_ bytes: [UInt8], from start: Int, to end: Int) -> [UInt8] {
    bytes.enumerated().map { (start..<end).contains($0) ? 0 : $1 }
  }
}

extension ForgedBytes {
  /// Where the header stands that a place belongs to.
  fileprivate func header(before place: Int) -> Int? {
    let magic = [0x50, 0x2A, 0x4D, 0x18] as [UInt8]
    return (0...place).last { bytes[$0...].starts(with: magic) }
  }

  fileprivate mutating func sign(headerAt start: Int) {
    guard start + 16 <= bytes.count else { return }
    let isFrame = ["BTCH", "CHNK"].contains(
      String(decoding: bytes[(start + 12)..<(start + 16)], as: UTF8.self))
    let length = isFrame ? 64 : Int(number(UInt32.self, at: start + 4)) + 8
    guard length >= 16, start + length <= bytes.count else { return }
    resign(at: start, covered: length)
  }
}
