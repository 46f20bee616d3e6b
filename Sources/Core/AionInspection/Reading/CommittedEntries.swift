package import AionLog
package import AionModel
package import AionRaft

/// The committed entries of a log, one by one.
package struct CommittedEntries {
  private var stream: EntryStream
  private var run: ArraySlice<Entry> = []

  package init(
    of data: DataDirectory, after index: LogIndex = .zero, through end: LogIndex = LogIndex(.max)
  ) throws(LogFault) {
    stream = try EntryStream(of: data, after: index, through: end)
  }

  package mutating func next() throws(LogFault) -> Entry? {
    while run.isEmpty {
      guard let next = try stream.next() else { return nil }
      if next.fate == .committed { run = next.entries }
    }
    return run.removeFirst()
  }
}
