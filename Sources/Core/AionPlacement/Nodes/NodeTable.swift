import AionModel

/// Numbers the nodes of a cluster from 0, and has the properties that planners need.
///
/// Registered nodes come first, in the order of their ids, so the numbers do not depend on the
/// order of the input. Unregistered nodes that placements name follow, in the order in which they
/// occur.
struct NodeTable {
  private(set) var ids: [NodeID] = []
  /// An unregistered node is assumed to be live.
  private(set) var isLive: [Bool] = []
  /// Whether the node is down, and has been for so long that its replicas are to be replaced.
  private(set) var isLost: [Bool] = []
  /// Whether the node is silent together with so many others that nothing is staged for it.
  private(set) var isWithheld: [Bool] = []
  private(set) var isDraining: [Bool] = []
  private(set) var satisfiesRequired: [Bool] = []
  /// Whether all replicas must leave the node: it is being drained, or it is registered and lacks a
  /// required attribute.
  private(set) var isVacating: [Bool] = []
  /// Of the registered nodes. Such a node keeps its replicas, and takes no new ones.
  private(set) var lacksHost: [Bool] = []
  /// The index of the first lease preference that the node satisfies; their number if it satisfies
  /// none.
  private(set) var leaseRank: [Int] = []
  private(set) var spread: SpreadTable
  /// The nodes with lower numbers are registered.
  private(set) var registeredCount = 0
  let policy: ReplicaPlacementPolicy
  let observed: ClusterObservations
  let awaitsReports: Bool
  /// Of the registered nodes; empty if nothing is observed.
  private var observations: [NodeObservation?] = []
  private var numbers: [NodeID: Int] = [:]

  init(
    _ nodes: [NodeDescriptor], policy: ReplicaPlacementPolicy,
    observed: ClusterObservations = ClusterObservations()
  ) {
    self.policy = policy
    self.observed = observed
    awaitsReports = observed.awaitsReports
    spread = SpreadTable(attributes: policy.spreadAttributes)
    // If a node is in the input twice, the less fit descriptor counts.
    let sorted = nodes.sorted { $0.id != $1.id ? $0.id < $1.id : $0.fitness < $1.fitness }
    let withholds = observed.followsOutage || nodes.areManySilent
    numbers.reserveCapacity(sorted.count)
    for node in sorted where ids.last != node.id {
      append(node.id, isLive: node.isLive, isDraining: node.isDraining)
      guard node.isSilent, let age = observed.nodes[node.id]?.age else { continue }
      isLost[count - 1] = age >= observed.replaceAfter
      isWithheld[count - 1] = withholds
    }
    registeredCount = ids.count
    if observed.doubtsUnlabelled { spread.doubtUnlabelled(among: registeredCount) }
    lacksHost = ids.map(observed.withoutHost.contains)
    isVacating = ids.indices.map { isDraining[$0] || !satisfiesRequired[$0] }
    if !observed.nodes.isEmpty { observations = ids.map { observed.nodes[$0] } }
  }

  var count: Int { ids.count }

  func number(of node: NodeID) -> Int? { numbers[node] }

  mutating func numberAddingUnregistered(_ node: NodeID) -> Int {
    if let known = numbers[node] { return known }
    append(node, isLive: true, isDraining: false)
    isVacating.append(false)
    return count - 1
  }

  func isRegistered(_ node: Int) -> Bool { node < registeredCount }

  /// Whether the node is registered and lacks a required attribute.
  func isMisplaced(_ node: Int) -> Bool { isRegistered(node) && !satisfiesRequired[node] }

  /// Whether a new voter, or a learner that is to become one, may be placed on the node.
  func isCandidate(_ node: Int) -> Bool { isLive[node] && isFit(node) }

  /// Whether the node is a candidate whenever it is live.
  func isFit(_ node: Int) -> Bool { isRegistered(node) && !isVacating[node] && !lacksHost[node] }

  /// Whether nodes are being labelled, and a fit one still lacks a spread attribute.
  var awaitsLabels: Bool {
    observed.isBeingLabelled
      && (0..<registeredCount).contains { node in
        isFit(node) && spread.attributes.contains { policy.value(of: $0, on: ids[node]) == nil }
      }
  }

  func isUnstable(_ node: Int) -> Bool {
    !observed.unstable.isEmpty && observed.unstable.contains(ids[node])
  }

  var isObserved: Bool { !observations.isEmpty }

  func observation(of node: Int) -> NodeObservation? {
    node < observations.count ? observations[node] : nil
  }

  /// Whether the node has fallen back in any log, or has stopped reporting one.
  func mayBeSuspect(_ node: Int) -> Bool {
    guard let observed = observation(of: node) else { return false }
    return !observed.fallenFrom.isEmpty || !observed.gaps.isEmpty
  }

  /// The first required attribute that the node lacks.
  func missingAttribute(of node: Int) -> NodeAttributeConstraint? {
    policy.requiredAttributes.first { !policy.satisfies($0, on: ids[node]) }
  }

  private mutating func append(_ id: NodeID, isLive live: Bool, isDraining draining: Bool) {
    numbers[id] = ids.count
    ids.append(id)
    isLive.append(live)
    isLost.append(!live)
    isWithheld.append(false)
    isDraining.append(draining)
    satisfiesRequired.append(policy.hasRequiredAttributes(id))
    leaseRank.append(
      policy.leasePreferences.firstIndex { policy.satisfies($0, on: id) }
        ?? policy.leasePreferences.count)
    spread.append { policy.value(of: $0, on: id) }
  }
}

extension NodeDescriptor {
  fileprivate var fitness: Int { (isLive ? 2 : 0) + (isDraining ? 0 : 1) }
}

extension ReplicaPlacementPolicy {
  func hasRequiredAttributes(_ node: NodeID) -> Bool {
    requiredAttributes.allSatisfy { satisfies($0, on: node) }
  }
}
