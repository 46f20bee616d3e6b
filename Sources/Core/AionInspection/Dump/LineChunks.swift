import AionModel
import Synchronization

/// Lines that several threads write, each thread one chunk.
final class LineChunks: Sendable {
  private struct Chunk {
    var writer: EntryWriter
    var runs: [DumpedRun]
    var lines: [UInt8] = []
  }

  /// A chunk is nil while a thread writes it.
  private let chunks: Mutex<[Chunk?]>

  init(writers: [EntryWriter], parts: [[DumpedRun]]) {
    chunks = Mutex(zip(writers, parts).map { Chunk(writer: $0, runs: $1) })
  }

  func write(_ number: Int) {
    guard var chunk = chunks.withLock({ $0[number].take() }) else { return }
    chunk.lines.reserveCapacity(chunk.runs.reduce(0) { $0 + $1.entries.count } * 128)
    for run in chunk.runs {
      run.forEach { _ = chunk.writer.write($0, to: &chunk.lines) }
    }
    // Freed on this thread, because freeing so many commands takes a while.
    if chunk.writer.unnamed == nil { chunk.runs = [] }
    chunks.withLock { [chunk] in $0[number] = chunk }
  }

  /// The first to the last entry with a database whose name the writers lacked.
  var unnamed: ClosedRange<LogIndex>? {
    let ranges = chunks.withLock { $0.compactMap { $0?.writer.unnamed } }
    guard let first = ranges.map(\.lowerBound).min(), let last = ranges.map(\.upperBound).max()
    else { return nil }
    return first...last
  }

  /// Writes a chunk again if its writer lacked a name.
  func rewrite(_ number: Int, with databases: DatabaseNames) {
    let isUnnamed = chunks.withLock { chunks in
      guard chunks[number]?.writer.unnamed != nil else { return false }
      chunks[number]?.writer.databases = databases
      chunks[number]?.lines.removeAll(keepingCapacity: true)
      return true
    }
    if isUnnamed { write(number) }
  }

  func taken() -> (lines: [[UInt8]], writers: [EntryWriter]) {
    chunks.withLock { chunks in
      let finished = chunks.compactMap { $0 }
      return (finished.map(\.lines), finished.map(\.writer))
    }
  }
}

extension [UInt8] {
  /// The first lines and their number. Without a limit, the lines are not counted.
  func prefix(lines limit: Int) -> (lines: [UInt8], count: Int) {
    guard limit < .max else { return (self, 0) }
    var count = 0
    for place in indices where self[place] == UInt8(ascii: "\n") {
      count += 1
      if count == limit { return (Array(self[...place]), count) }
    }
    return (self, count)
  }
}
