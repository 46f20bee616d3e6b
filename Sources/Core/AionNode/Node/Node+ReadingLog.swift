package import AionLog
import AionModel
import AionRaft

extension Node {
  /// The job that reads evicted entries, once a follower waits for them. Run it on another thread,
  /// so that a slow disk delays no heartbeat, and pass its result to `logRead`.
  package mutating func nextLogReading() -> LogReading<Directory>? {
    guard let wanted = raft.wantedEntries, !isReadingLog, fault == nil else { return nil }
    isReadingLog = true
    return log.reading(after: wanted.after, through: wanted.through)
  }

  /// Sends the entries to the followers that wait. One whose entries could not be read gets a
  /// snapshot.
  package mutating func logRead(_ read: ReadEntries, effects: inout Effects<Machine>) {
    isReadingLog = false
    guard fault == nil else { return }
    if let warning = read.fault { effects.warnings.append(warning) }
    raft.reload(read.entries)
    advance(effects: &effects)
  }
}
