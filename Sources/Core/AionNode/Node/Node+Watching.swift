import AionLog
import AionModel
package import AionRaft

extension Node {
  /// The Raft core, for code that checks a member and decides nothing by it.
  package var core: RaftCore { raft }

  /// They hold between two calls, until a fault ends the writing.
  package func checkInvariants() {
    guard fault == nil else { return }
    let written = log.last.index
    precondition(applied <= written, "applied \(applied) passed the log's end \(written)")
    precondition(snapshotIndex <= applied, "snapshot \(snapshotIndex) passed applied \(applied)")
    precondition(log.hardState.term <= raft.term, "term \(raft.term) is below \(log.hardState)")
    let followers = outgoing.map(\.follower)
    precondition(followers == Set(followers).sorted(), "snapshots go to \(followers)")
  }
}
