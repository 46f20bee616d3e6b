import AionModel

/// One node, as one leader of the control plane knows it.
struct NodeBook: Sendable {
  typealias Instant = Elector.Instant

  /// The hosted shards with a replica on the node.
  var shards: Set<ShardKey> = []
  /// When each assignment has changed that the host is not known to have.
  var changed: [ShardKey: LogIndex] = [:]
  /// A host with older assignments needs all of them.
  var floor: LogIndex
  /// The registration that was answered last.
  var process: Process?
  /// When the leases end that this leader has given to earlier registrations.
  var formerLeaseEnd: Instant?
  /// When the reserved stop was first seen.
  var stop: (since: LogIndex, seen: Instant)?

  struct Process: Sendable {
    let registration: PlacementEpoch
    var leaseEnd: Instant
    /// The highest version that the host has named.
    var known = LogIndex.zero
    /// Of the newest request with reports.
    var sequence: UInt64 = 0
    var isLeaving = false
    var stored: [StoredReplica]?
  }

  /// When the leases end that this leader has given to any other registration than this one.
  func leaseEnd(before registration: PlacementEpoch?) -> Instant? {
    [formerLeaseEnd, process?.registration == registration ? nil : process?.leaseEnd]
      .compactMap(\.self).max()
  }
}

/// The reports about a shard that is not at rest.
struct ShardBook: Sendable {
  typealias Instant = Elector.Instant

  struct Heard: Sendable {
    let node: NodeID
    let process: PlacementEpoch
    let report: ReplicaReport
  }

  private(set) var reports: [Heard] = []
  /// The revision, and when it was first seen.
  var stage: (revision: LogIndex, seen: Instant)
  /// Positions that the leader has reported: the newest, and two samples.
  private var newest: (position: ReplicaPosition, time: Instant)?
  private var sample: (position: ReplicaPosition, time: Instant)?
  private var earlier: ReplicaPosition?
  /// The last leader whose engine has failed or declined, and when.
  var failure: (node: NodeID, time: Instant)?

  /// A replica that is behind by no more than this is nearly caught up.
  private static let lag = Duration.milliseconds(500)

  init(revision: LogIndex, at now: Instant) { stage = (revision, now) }

  subscript(node: NodeID) -> Heard? { reports.first { $0.node == node } }

  mutating func add(_ heard: Heard, isLeader: Bool, at now: Instant) {
    reports.removeAll { $0.node == heard.node }
    reports.append(heard)
    guard isLeader, let position = heard.report.position else { return }
    if newest?.position.epoch != position.epoch { (sample, earlier) = (nil, nil) }
    if newest?.position != position { newest = (position, now) }
    if sample.map({ now - $0.time >= Self.lag / 2 }) ?? true {
      (earlier, sample) = (sample?.position, (position, now))
    }
  }

  /// A position that the leader had a moment ago.
  func mark(at now: Instant) -> ReplicaPosition? {
    newest.flatMap { now - $0.time >= Self.lag ? $0.position : earlier ?? sample?.position }
  }
}
