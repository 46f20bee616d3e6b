import AionText

/// Reads a history from bytes that arrive in chunks. Empty lines are skipped.
package struct HistoryReader: Sendable {
  /// The events so far. `History.merged` merges the events of several files.
  package private(set) var events: [HistoryEvent] = []
  private var lines = LineReader(longestLine: HistoryReader.longestLine)

  /// The maximum length of a line.
  package static let longestLine = 1 << 20

  package init() {}

  /// Reads the next chunk, which may end anywhere.
  package mutating func read(_ bytes: ArraySlice<UInt8>) throws(HistoryFault) {
    lines.append(bytes)
    try takeLines()
  }

  /// Ends the reading. An incomplete last line, as after a crash of the writer, is an error like
  /// any other.
  package mutating func finish() throws(HistoryFault) {
    lines.finish()
    try takeLines()
  }

  private mutating func takeLines() throws(HistoryFault) {
    while let line = try nextLine() {
      guard line.bytes.contains(where: { $0 != 0x20 && $0 != 0x09 }) else { continue }
      do { events.append(try HistoryEvent(line: line.bytes)) } catch {
        throw .malformed(line: line.number, error.text)
      }
    }
  }

  private mutating func nextLine() throws(HistoryFault) -> TextLine? {
    do throws(TextFault) { return try lines.next() } catch {
      throw .malformed(line: error.line, "\(error.reason)")
    }
  }
}

extension History {
  /// The history of the events that were read.
  package init(_ events: [HistoryEvent]) throws(HistoryFault) {
    self.init()
    for event in events { try record(event) }
  }

  /// Merges the events of several files, none of which has clients of another one. If events of
  /// different files have the same time, invocations come before returns, as far as the order
  /// within each file allows it. So the operations count as concurrent.
  package static func merged(_ files: [[HistoryEvent]]) -> [HistoryEvent] {
    var rests = files.map { $0[...] }
    var events: [HistoryEvent] = []
    while let next = rests.indices.filter({ !rests[$0].isEmpty }).min(by: { left, right in
      comesBefore(rests[left].first, rests[right].first)
    }) {
      events.append(rests[next].removeFirst())
    }
    return events
  }

  private static func comesBefore(_ left: HistoryEvent?, _ right: HistoryEvent?) -> Bool {
    guard let left, let right else { return false }
    if left.time != right.time { return left.time < right.time }
    return !left.isReturn && right.isReturn
  }
}

extension HistoryEvent {
  fileprivate var isReturn: Bool {
    if case .invoke = step { false } else { true }
  }
}
