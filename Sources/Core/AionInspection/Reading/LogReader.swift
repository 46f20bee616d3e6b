import AionCluster
import AionLog
import AionModel
import AionRaft
import Dispatch
import Synchronization

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// Reads a log as `LogScanner` does, and decompresses its batches on all processors.
///
/// Intact batches are read ahead. Only the scanner judges damaged ones.
struct LogReader {
  private var scanner: LogScanner<ScratchDirectory>
  private let leavesOutCommands: Bool
  /// The batches that were read ahead, the next one last.
  private var ready: [LogEvent] = []
  /// The number of events to read one by one, because something among them is damaged.
  private var careful = 0

  private static let processors = ProcessInfo.processInfo.activeProcessorCount

  /// - Parameter leavesOutCommands: Whether commands are left out (`LogScanner.leavesOutCommands`).
  init(_ scanner: LogScanner<ScratchDirectory>, leavesOutCommands: Bool = false) {
    self.scanner = scanner
    self.leavesOutCommands = leavesOutCommands
    scanner.leavesOutCommands = leavesOutCommands
  }

  /// The next event, or nil at the end of the log.
  mutating func next() throws(LogFault) -> LogEvent? {
    if ready.isEmpty, careful == 0 { readAhead() }
    if let event = ready.popLast() { return event }
    careful = max(0, careful - 1)
    return try scanner.next()
  }

  /// Continues after the damage that `next` has just thrown (`LogScanner.passDamage`).
  mutating func passDamage() throws(LogFault) { _ = try passStatedDamage() }

  /// - Returns: The header of the damaged batch, if the header is intact.
  mutating func passStatedDamage() throws(LogFault) -> PayloadHeader? { try scanner.passDamage() }

  /// Whether the damaged batch whose header `passStatedDamage` has just returned is the last one.
  func isEnd(_ batch: PayloadHeader) -> Bool { scanner.isEnd(batch) }

  /// Continues with what a running server has written since `next` returned nil.
  mutating func resume() throws(LogFault) { try scanner.resume() }

  /// The newest hard state, once the log has been read to its end.
  var hardState: HardState { scanner.hardState }

  private mutating func readAhead() {
    let before = scanner
    do {
      let packed = try scanner.packedBatches(upTo: .mebibytes(4))
      careful = packed.count
      let batches = try Self.unpack(packed, leavingOutCommands: leavesOutCommands)
      for (packed, batch) in zip(packed, batches) { try scanner.accept(packed.header, batch) }
      ready = zip(packed, batches).reversed().map { .batch($0.header, $1) }
      careful = 0
    } catch {
      scanner = before
      careful = max(careful, 1)
    }
  }

  private static func unpack(
    _ batches: [PackedBatch], leavingOutCommands: Bool
  ) throws(LogDamage.Finding) -> [LogBatch] {
    // Starting another thread takes longer than decompressing a few batches.
    guard batches.count > 8, processors > 1 else {
      return try batches[...].unpacked(leavingOutCommands: leavingOutCommands)
    }
    let size = (batches.count + processors - 1) / processors
    let none = Result<[LogBatch], LogDamage.Finding>.success([])
    let results = Mutex(Array(repeating: none, count: processors))
    DispatchQueue.concurrentPerform(iterations: processors) { chunk in
      let part = batches[min(chunk * size, batches.count)...].prefix(size)
      let result = Result { () throws(LogDamage.Finding) in
        try part.unpacked(leavingOutCommands: leavingOutCommands)
      }
      results.withLock { $0[chunk] = result }
    }
    var unpacked: [LogBatch] = []
    for result in results.withLock({ $0 }) { unpacked += try result.get() }
    return unpacked
  }
}
