import AionCatalog
import AionModel

/// The nodes that are about to stop, and those whose shards report their positions for that.
///
/// Invariants: `reserved` is the catalog's list. A reservation's time counts from when this leader
/// first saw it, so it never ends early. `probed` is ascending, and changes only in `renewProbes`.
struct StopTable: Sendable {
  typealias Instant = Elector.Instant

  private(set) var reserved: [NodeID] = []
  private(set) var probed: [NodeID] = []
  /// When the reservations and probes are reviewed next.
  private(set) var nextReview: Instant
  /// Includes the nodes whose hosts have said that they shut down.
  private(set) var announced: Set<NodeID> = []
  /// The nodes whose stop is being checked, and until when their shards report.
  private var probeEnds: [NodeID: Instant] = [:]
  /// When each reservation was first seen.
  private var sightings: [NodeID: (reservation: LogIndex, time: Instant)] = [:]

  init(from start: Instant) { nextReview = start }

  mutating func follow(_ state: ClusterSnapshot) { reserved = state.stoppingNodes() }

  mutating func noteShutdown(of node: NodeID, at now: Instant) {
    announced.insert(node)
    nextReview = now
  }

  mutating func forgetShutdown(of node: NodeID) { announced.remove(node) }

  mutating func probe(_ nodes: [NodeID], at now: Instant) {
    for node in nodes { probeEnds[node] = now + ElectorTime.probe }
  }

  /// - Returns: The nodes whose reservations have run out.
  mutating func review(in state: ClusterSnapshot, at now: Instant) -> [NodeID] {
    nextReview = now + ElectorTime.review
    let before = exchange(&sightings, with: [:])
    var over: [NodeID] = []
    for node in reserved {
      guard let stop = state.host(of: node)?.stop else { continue }
      let seen = before[node].flatMap { $0.reservation == stop.since ? $0.time : nil } ?? now
      sightings[node] = (stop.since, seen)
      if now - seen >= stop.limit.duration { over.append(node) }
    }
    return over
  }

  /// - Parameter leaving: The nodes that still have leaders to hand over.
  mutating func renewProbes(
    with leaving: [NodeID], at now: Instant
  ) -> (ended: [NodeID], begun: [NodeID]) {
    probeEnds = probeEnds.filter { $0.value > now }
    let before = exchange(&probed, with: Set(leaving + probeEnds.keys).sorted())
    return (before.filter { !probed.contains($0) }, probed.filter { !before.contains($0) })
  }
}
