import AionModel

extension Log {
  /// Records how far the log reaches. Only the next opening uses it, to detect a missing end. A
  /// failure is ignored: the older record remains true.
  func noteReach(isClosed: Bool = false) {
    guard poison == nil, !hasCopiedReach, let current else { return }
    let reach = LogReach(
      incarnation: group?.incarnation ?? 0, generation: group?.generation ?? 0,
      segment: current.number, offset: current.syncedOffset, last: last.index, isClosed: isClosed,
      mark: nil)
    try? reach.write(to: root)
  }

  /// Records the end of the log. Nothing may be written to the log afterwards.
  ///
  /// Without this record, such as after a crash, the next opening cannot tell whether the newest
  /// entries are missing. It then only knows the end of the log when the newest segment began.
  package func close() {
    guard (try? sync()) != nil else { return }
    noteReach(isClosed: true)
    try? renewMark()
  }
}
