import AionCatalog
import AionLeadership
import AionModel

/// What the reports of hosts mean for the planners: which learners have caught up, and which
/// replicas are to be replaced. If many shards are not at rest, it is made on a copy of the watch.
package struct ReplicaReview: Sendable {
  fileprivate let learners: [HostedLearner]
  /// Nil if they were not looked for.
  fileprivate let sick: [ShardKey: [NodeID]]?
  /// Times are those of `ClusterWatch.time`.
  fileprivate let time: Duration

  struct Schedule: Sendable {
    fileprivate enum Stage { case idle, ordered, running }

    fileprivate var stage = Stage.idle
    fileprivate var nextOnCopy = Duration.zero
    fileprivate var nextForSick = Duration.zero
  }
}

extension ClusterWatch {
  mutating func reviewReplicas(in state: ClusterSnapshot) {
    guard reviews.stage == .idle else { return }
    guard elector.isCrowded else { return note(review(), in: state) }
    if lookedAt >= reviews.nextOnCopy { reviews.stage = .ordered }
  }

  /// The work that the caller must do now. Its result is for `note`.
  mutating func takeReviewOrder() -> (@Sendable () -> ReplicaReview)? {
    guard reviews.stage == .ordered else { return nil }
    reviews.stage = .running
    return { [self] in review() }
  }

  mutating func note(_ review: ReplicaReview, in state: ClusterSnapshot) {
    reviews.stage = .idle
    // So the reviews take a quarter of a processor at most.
    reviews.nextOnCopy = lookedAt + (lookedAt - review.time) * 3
    if learners.note(review.learners, in: state, at: review.time) { makePassDue() }
    guard let sick = review.sick else { return }
    if sick != sickReplicas { makePassDue() }
    sickReplicas = sick
    reviews.nextForSick = review.time + .seconds(1)
  }

  private func review() -> ReplicaReview {
    let sick =
      lookedAt < reviews.nextForSick
      ? nil
      : elector.replicasToReplace(
        after: rules.replaceAfter, attempts: { learners.failed[$0]?.count ?? 0 },
        earlier: sickReplicas, at: lastLook)
    let hosted = learners.byNode.isEmpty ? [] : elector.learners(at: lastLook)
    return ReplicaReview(learners: hosted, sick: sick, time: lookedAt)
  }
}
