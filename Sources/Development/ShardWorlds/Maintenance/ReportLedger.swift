import AionCatalog
import AionModel
import AionSimulation

/// The reports that one leader of the control plane has accepted. It is kept apart from the shipped
/// code, so that plans can be checked against it.
struct ReportLedger {
  struct Entry {
    var position: UInt64
    /// The highest position that the replica has reported.
    var highest: UInt64
    /// Whether it has ever reported less than before.
    var hasFallen = false
    /// Whether it has fallen, and reached neither its highest position nor its leader's since.
    var isBehind = false
    /// The number of the report that had this position.
    var report: Int
  }

  struct Reports {
    var registration: NodeRegistration?
    var turn: (agent: AgentID, report: UInt64)
    /// The catalog's placement epoch when the newest one arrived.
    var epoch: PlacementEpoch
    var count = 0
    var entries: [ShardKey: Entry] = [:]
  }

  private(set) var reports: [NodeID: Reports] = [:]
  /// When each node last registered, if this leader has seen that.
  private(set) var registered: [NodeID: Moment] = [:]

  /// The entry in the newest report of a live node, if that is from its present registration.
  func current(_ node: NodeID, in shard: ShardKey, _ state: ClusterSnapshot) -> Entry? {
    guard let own = reports[node], let descriptor = state.node(node), descriptor.isLive,
      descriptor.registration == own.registration, let entry = own.entries[shard]
    else { return nil }
    return entry.report == own.count ? entry : nil
  }

  mutating func note(
    _ heartbeat: Heartbeat, arrivedAt epoch: PlacementEpoch, in state: ClusterSnapshot
  ) {
    let turn = (agent: heartbeat.agent, report: heartbeat.turn.report)
    var own = reports[heartbeat.node] ?? Reports(turn: turn, epoch: epoch)
    guard own.turn.agent != turn.agent || own.turn.report <= turn.report else { return }
    (own.turn, own.epoch) = (turn, epoch)
    own.registration = state.node(heartbeat.node)?.registration
    own.count += 1
    for (key, applied) in heartbeat.progress.shards {
      guard let shard = state.shard(key) else { continue }
      let position = applied.rawValue
      var entry = own.entries[key] ?? Entry(position: position, highest: position, report: 0)
      if position < entry.position { (entry.hasFallen, entry.isBehind) = (true, true) }
      let leader = shard.leader.flatMap {
        $0.node == heartbeat.node ? nil : reports[$0.node]?.entries[key]
      }
      if position >= min(entry.highest, leader?.position ?? .max) { entry.isBehind = false }
      // If all voters have fallen back, one of them must be trusted.
      if entry.isBehind,
        shard.voters.allSatisfy({
          $0.node == heartbeat.node || reports[$0.node]?.entries[key]?.hasFallen == true
        })
      {
        entry.isBehind = false
      }
      (entry.position, entry.report) = (position, own.count)
      entry.highest = entry.isBehind ? entry.highest : position
      own.entries[key] = entry
    }
    own.entries = own.entries.filter { key, entry in
      entry.report == own.count || state.shard(key)?.placement(on: heartbeat.node) != nil
    }
    reports[heartbeat.node] = own
  }

  mutating func trust(_ nodes: [NodeID]) {
    for node in nodes {
      for key in reports[node]?.entries.keys.sorted() ?? [] {
        reports[node]?.entries[key]?.isBehind = false
      }
    }
  }

  mutating func follow(from old: ClusterSnapshot, to new: ClusterSnapshot, at now: Moment) {
    for (before, after) in new.differences(of: NodeDescriptor.self, since: old)
    where before?.registration != after?.registration {
      if let after { registered[after.id] = now }
    }
    for (before, after) in new.differences(of: ShardDescriptor.self, since: old) {
      guard let before else { continue }
      for placement in before.placements where after?.placement(on: placement.node) == nil {
        reports[placement.node]?.entries[before.key] = nil
      }
    }
  }
}
