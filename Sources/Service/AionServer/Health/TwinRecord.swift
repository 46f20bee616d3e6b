import AionModel
package import AionRPC

/// The members that run twice, as far as this process has noticed recently.
package struct TwinRecord: Sendable {
  /// The time after which a record expires. The refused process connects again every few seconds.
  package static let memory = Duration.seconds(60)

  private var noticed: [ReplicaID: (twins: ReplicaTwins, at: ContinuousClock.Instant)] = [:]

  package init() {}

  /// - Returns: Whether this is news.
  package mutating func note(_ twins: ReplicaTwins, at now: ContinuousClock.Instant) -> Bool {
    let before = noticed.updateValue((twins, now), forKey: twins.replica)
    guard let before else { return true }
    return before.twins != twins || now - before.at > Self.memory
  }

  /// The current records, by ascending member ID.
  package func current(at now: ContinuousClock.Instant) -> [ReplicaTwins] {
    noticed.values.filter { now - $0.at <= Self.memory }.map(\.twins)
      .sorted { $0.replica < $1.replica }
  }
}
