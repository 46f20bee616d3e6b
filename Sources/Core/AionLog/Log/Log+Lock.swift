import AionModel
import AionRaft

// On a file system that grants every lock, another process can take the directory while this one
// writes it. The first to notice writes nothing more.

extension Log {
  /// How long the log writes without checking the lock, in nanoseconds. A check takes a few
  /// microseconds, so 100 checks a second do not slow down the writes.
  private static var trust: Int64 { 10_000_000 }

  /// Checks the lock and the segment before a batch, if the time of its entries says that the last
  /// check is old, or if it has a vote or no time.
  func checkLock(before entries: [Entry], _ hardState: HardState?) throws(LogFault) {
    if let time = entries.last?.proposedAt, time != .epoch {
      if let lockCheckedAt {
        let age = time.nanosecondsSince1970 &- lockCheckedAt.nanosecondsSince1970
        guard !(0..<Self.trust).contains(age) else { return }
      }
      lockCheckedAt = time
    } else if entries.isEmpty, let hardState, hardState.term == self.hardState.term,
      hardState.vote == self.hardState.vote
    {
      return
    }
    try requireLock()
    try reclaimCurrentSegment()
  }

  /// - Throws: `poisoned` if another process has taken the directory.
  func requireLock() throws(LogFault) {
    guard root.isHeld(lock, lockName) else {
      throw poisoned(by: FileError(.locked(holder: nil), .write, path: root.path))
    }
  }
}
