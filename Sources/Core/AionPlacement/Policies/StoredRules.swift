import AionCatalog
import AionModel

/// The records of one state that overrule the settings of placement: policies, their attachments,
/// attributes of nodes, and the pause. They move no version, so a change is found by comparing.
struct StoredRules: Sendable {
  /// Has only those records, so that it keeps no others in memory.
  private var records = ClusterSnapshot()

  var hosts = HostRules()

  init() {}

  init(_ state: ClusterSnapshot) {
    hosts = HostRules(state)
    records.nodeAttributeRecords = state.nodeAttributeRecords
    records.clusterRecords = state.clusterRecords
    guard !state.policyRecords.isEmpty else { return }
    records.policyRecords = state.policyRecords
    records.policyAttachments = state.policyAttachments
    records.tableRecords = state.tableRecords
  }

  var isPaused: Bool { records.isMaintenancePaused }
  var hasPolicies: Bool { !records.policyRecords.isEmpty }

  func attributes(of node: NodeID) -> [NodeAttributeConstraint] { records.attributes(of: node) }

  /// nil if the settings hold.
  func policy(of table: TableKey) -> PlacementPolicy? {
    hasPolicies ? records.policy(of: .table(table)) : nil
  }

  func rules(
    under policy: PlacementPolicy?, _ settings: ReplicaPlacementPolicy
  ) -> ReplicaPlacementPolicy {
    settings.overridden(by: policy, in: records)
  }

  /// The shards by their policy and their kind of leadership: first those under the settings, then
  /// by the policy's name.
  func groups(of shards: [ShardDescriptor], _ settings: ReplicaPlacementPolicy) -> [PolicyGroup] {
    func group(
      _ policy: PlacementPolicy?, _ kind: LeadershipKind, _ shards: [ShardDescriptor] = []
    ) -> PolicyGroup {
      PolicyGroup(
        stored: policy, rules: rules(under: policy, settings), kind: kind, hosts: hosts,
        shards: shards)
    }
    guard hasPolicies || !hosts.isEmpty else { return [group(nil, .recorded, shards)] }
    var groups: [PolicyGroup.Key: PolicyGroup] = [:]
    var rest = shards[...]
    while let table = rest.first?.key.table {
      let own = rest.prefix { $0.key.table == table }
      let policy = policy(of: table)
      let kind = hosts.kind(of: table)
      groups[PolicyGroup.Key(policy, kind), default: group(policy, kind)].shards += own
      rest = rest.dropFirst(own.count)
    }
    return groups.sorted { $0.key < $1.key }.map(\.value)
  }
}

// MARK: - Changes

// Each takes time for the records that have changed.
extension StoredRules {
  func differs(from other: StoredRules) -> Bool {
    isPaused != other.isPaused || differsInAttributes(from: other) || differsInPolicies(from: other)
  }

  func differsInAttributes(from other: StoredRules) -> Bool {
    !records.differences(of: NodeAttributes.self, since: other.records).isEmpty
  }

  /// Whether a shard that is the same in both states may have another policy.
  func differsInPolicies(from other: StoredRules) -> Bool {
    guard records.differences(of: PlacementPolicy.self, since: other.records).isEmpty,
      records.differences(of: PolicyAttachment.self, since: other.records).isEmpty
    else { return true }
    return records.differences(of: TableDescriptor.self, since: other.records).contains {
      old, new in
      // Shards that own ranges come and go with their table's record.
      old?.policy.map(FoldedName.init) != new?.policy.map(FoldedName.init)
        && (old != nil && new != nil || (old ?? new)?.routing == .modulo)
    }
  }

  /// Whether a plan for a shard of the table, made under `earlier`, must not be carried out now.
  func outdates(_ earlier: StoredRules) -> (TableKey) -> Bool {
    let outdatesAll = isPaused || differsInAttributes(from: earlier)
    return { outdatesAll || policy(of: $0) != earlier.policy(of: $0) }
  }
}

/// Shards that are under the same rules.
struct PolicyGroup {
  struct Key: Hashable, Comparable {
    let policy: FoldedName
    let kind: LeadershipKind

    init(_ policy: PlacementPolicy?, _ kind: LeadershipKind) {
      self.policy = policy?.key ?? .settings
      self.kind = kind
    }

    static func < (left: Self, right: Self) -> Bool {
      (left.policy, left.kind.rawValue) < (right.policy, right.kind.rawValue)
    }
  }

  /// nil if the settings hold.
  let stored: PlacementPolicy?
  let rules: ReplicaPlacementPolicy
  let kind: LeadershipKind
  let hosts: HostRules
  var shards: [ShardDescriptor]

  func limited(to shards: [ShardDescriptor]) -> PolicyGroup {
    var part = self
    part.shards = shards
    return part
  }
}

extension FoldedName {
  /// Stands for the settings among policies, none of which has an empty name.
  static let settings = FoldedName("")
}

extension ReplicaPass {
  init(
    _ group: PolicyGroup, on nodes: [NodeDescriptor], load: [NodeID: ReplicaCounts],
    options: ReplicationMaintenanceOptions, observed: ClusterObservations
  ) {
    var (repair, goals) = (options.repair, options.goals)
    if group.stored != nil {
      // A stored policy says how many voters there are, also if that means fewer.
      repair.replicationFactor = nil
      if !goals.isEmpty { goals.insert(.noSurplus) }
    }
    var observed = observed
    observed.withoutHost = group.hosts.unable(among: nodes, for: group.kind)
    self.init(
      group.shards, on: nodes, policy: group.rules, load: load, options: repair, observed: observed)
    self.goals = goals
  }
}
