/// How long an agent may regard its node as live, from the answers to its heartbeats.
///
/// That time ends before the leader's does. It begins when the heartbeat is sent, which is before
/// the leader receives it, and it is shortened by the amount by which two clocks may drift apart.
package struct AgentLease: Sendable {
  package typealias Instant = ContinuousClock.Instant

  /// The lease is shorter by one second in a hundred. No two clocks drift apart as fast as that.
  package static let driftDivisor = 100

  /// From the leader's last answer; nil before the first answer.
  package private(set) var standing: NodeStanding?
  package private(set) var registration: PlacementEpoch?
  package private(set) var isDraining = false
  package private(set) var catalogVersion = CatalogVersion.zero
  package private(set) var placementEpoch = PlacementEpoch.zero
  /// When the last answered heartbeat was sent.
  package private(set) var answered: Instant?
  private var end: Instant?

  package init() {}

  /// - Parameter sent: A time before the heartbeat was sent. The answer to a heartbeat that is
  ///   older than the last answered one is ignored.
  package mutating func handle(_ answer: HeartbeatAnswer, sent: Instant) {
    if let answered, sent < answered { return }
    answered = sent
    standing = answer.standing
    registration = answer.registration ?? registration
    isDraining = answer.isDraining
    catalogVersion = max(catalogVersion, answer.catalogVersion)
    placementEpoch = max(placementEpoch, answer.placementEpoch)
    guard case .live(let time) = answer.standing else {
      end = nil
      return
    }
    end = sent + time - time / Self.driftDivisor
  }

  /// Gives up the lease, before the agent signs off.
  package mutating func relinquish() { end = nil }

  /// How long the node is certainly live; zero when it may be marked down already.
  package func validFor(at now: Instant) -> Duration {
    end.map { max(.zero, $0 - now) } ?? .zero
  }
}
