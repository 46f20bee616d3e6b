import AionModel

/// Watches the statuses of one leader for writes that are not acknowledged, and for voters that
/// make no progress.
struct LeaderProgress: Sendable {
  typealias Instant = HostCore.Instant

  /// A position that ought to advance, and since when it has not.
  private struct Wait: Sendable {
    let position: ReplicaPosition
    let since: Instant
  }

  private var own: Wait?
  private var followers: [ShardReplica: Wait] = [:]

  /// Whether some write or voter is outstanding.
  var isWaiting: Bool { own != nil || !followers.isEmpty }

  mutating func note(_ status: ShardStatus, under assignment: ShardAssignment, at now: Instant) {
    func wait(at position: ReplicaPosition, for goal: ReplicaPosition, after old: Wait?) -> Wait? {
      guard position < goal else { return nil }
      return old?.position == position ? old : Wait(position: position, since: now)
    }
    own = wait(at: status.acknowledged, for: status.position, after: own)
    let before = exchange(&followers, with: [:])
    // Only a leader that has committed in its own epoch knows that the fault is not its own.
    guard status.acknowledged.epoch == assignment.epoch else { return }
    for voter in assignment.voters where voter != assignment.replica {
      guard let position = status.followers?[voter.node],
        let wait = wait(at: position, for: status.acknowledged, after: before[voter])
      else { continue }
      followers[voter] = wait
    }
  }

  func isStalled(for limit: Duration?, at now: Instant) -> Bool {
    guard let own, let limit else { return false }
    return now - own.since >= limit
  }

  func votersBehind(at now: Instant) -> [NodeID] {
    followers.compactMap { now - $1.since >= HostTime.behind ? $0.node : nil }.sorted()
  }
}
