/// How reliable a node has been, as one leader of the control plane has seen it.
struct NodeHealth: Sendable {
  typealias Instant = Elector.Instant

  /// So many incidents or short lives are "again and again".
  private static let threshold = 3

  private var incidents: (count: Int, last: Instant)?
  private var penalty: (length: Duration, since: Instant)?
  /// The processes in a row that were short-lived, and when the first of them ended.
  private var shortLives: (count: Int, since: Instant)?
  /// When one of its replicas was last stalled, silent or behind.
  var lastSlow: Instant?

  var restartLoopStart: Instant? {
    shortLives.flatMap { $0.count >= Self.threshold ? $0.since : nil }
  }

  func isUnstable(at now: Instant) -> Bool {
    guard let penalty, let incidents else { return false }
    return now - incidents.last < penalty.length
  }

  func looksSlow(at now: Instant) -> Bool {
    lastSlow.map { now - $0 < ElectorTime.slowMemory } ?? false
  }

  mutating func noteRestart(after life: Duration, isPlanned: Bool, at now: Instant) {
    let before = shortLives.take()
    guard !isPlanned else { return }
    if life < ElectorTime.shortLife {
      shortLives = ((before?.count ?? 0) + 1, before?.since ?? now)
    }
    noteIncident(at: now)
  }

  mutating func noteIncident(at now: Instant) {
    if let last = incidents?.last {
      guard now - last >= ElectorTime.sameIncident else { return }
      if now - last >= (penalty?.length ?? .zero) + ElectorTime.incidentMemory {
        incidents = nil
        penalty = nil
      }
    }
    let count = (incidents?.count ?? 0) + 1
    incidents = (count, now)
    guard count >= Self.threshold else { return }
    guard let (length, since) = penalty else {
      return penalty = (ElectorTime.penalties.lowerBound, now)
    }
    if now - since >= length { penalty = (min(length * 2, ElectorTime.penalties.upperBound), now) }
  }
}
