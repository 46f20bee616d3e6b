package import AionModel

/// The state that a member must not forget (Raft figure 2, "persistent state"), saved atomically.
///
/// The commit index is saved with it. A crash may lose its newest value without harm.
@frozen
package struct HardState: Hashable, Sendable {
  package var term: Term
  /// The candidate that this member voted for in `term`.
  package var vote: ReplicaID?
  package var commit: LogIndex

  @inlinable
  package init(term: Term = .zero, vote: ReplicaID? = nil, commit: LogIndex = .zero) {
    self.term = term
    self.vote = vote
    self.commit = commit
  }
}
