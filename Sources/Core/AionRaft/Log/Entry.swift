package import AionModel

/// One entry of the replicated log.
@frozen
package struct Entry: Hashable, Sendable {
  package var index: LogIndex
  package var term: Term
  /// The time of the proposal by the proposer's clock. It is for people, and decides nothing.
  package var proposedAt: WallTime
  package var payload: Payload

  /// The content of an entry.
  @frozen
  package enum Payload: Hashable, Sendable {
    /// The first entry of a leader's term, or the replacement of a refused membership change.
    case empty
    /// A command of the state machine. The Raft core does not decode it.
    case command([UInt8])
    case configuration(ConfigurationChange)
  }

  @inlinable
  package init(
    index: LogIndex, term: Term, proposedAt: WallTime = .epoch, payload: Payload = .empty
  ) {
    self.index = index
    self.term = term
    self.proposedAt = proposedAt
    self.payload = payload
  }

  @inlinable
  package var position: LogPosition { LogPosition(term: term, index: index) }
}
