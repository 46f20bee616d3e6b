public import AionModel

/// A batch that changed the state, with its log index and its outcome.
///
/// If changes are applied in order to the state before the first one, the result is the state of
/// the member that published them, with the same digest:
///
///     for change in changes { follower.apply(change) }
///
/// A refused batch with a stamp is a change, too, because the state stores the refusal.
public struct Change: Hashable, Sendable {
  /// The log index of the batch.
  public var index: LogIndex
  /// The commands of the change.
  public var batch: CommandBatch
  /// The result of applying the batch.
  public var outcome: BatchOutcome
  /// The time of the proposal by the proposer's clock, for people: nothing depends on it. It is
  /// `WallTime.epoch` if the time is not known.
  public var proposedAt: WallTime
  /// Empty unless this process has applied the batch. It is neither sent nor compared.
  package let summary: ChangeSummary

  /// For a `ChangeSource` of your own. A control plane makes its changes itself.
  public init(
    at index: LogIndex, batch: CommandBatch, outcome: BatchOutcome, proposedAt: WallTime = .epoch
  ) {
    self.init(at: index, batch: batch, outcome: outcome, proposedAt: proposedAt, summary: .nothing)
  }

  init(
    at index: LogIndex, batch: CommandBatch, outcome: BatchOutcome, proposedAt: WallTime,
    summary: ChangeSummary
  ) {
    self.summary = summary
    self.index = index
    self.batch = batch
    self.outcome = outcome
    self.proposedAt = proposedAt
  }

  public static func == (left: Change, right: Change) -> Bool {
    (left.index, left.batch, left.outcome, left.proposedAt)
      == (right.index, right.batch, right.outcome, right.proposedAt)
  }

  public func hash(into hasher: inout Hasher) { hasher.combine(index) }
}

extension ClusterState {
  /// Applies a change that another member has published.
  ///
  /// - Returns: false if the outcome is another one here. Then this was not the state before the
  ///   change, or a change in between is missing.
  /// - Precondition: The change's index is above every index applied so far.
  package mutating func apply(_ change: Change) -> Bool {
    apply(change.batch, at: change.index) == change.outcome && wasChanged
  }

  /// The change to publish for the batch that was applied last; nil if the batch changed nothing.
  package func change(
    by batch: CommandBatch, at index: LogIndex, to outcome: BatchOutcome
  ) -> Change? {
    guard wasChanged else { return nil }
    return Change(
      at: index, batch: batch, outcome: outcome, proposedAt: .epoch, summary: effects.draft.summary)
  }
}
