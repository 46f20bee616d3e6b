import AionCatalog
public import AionModel

extension CommandProposer {
  /// Stores a policy, in place of the one with its name. Maintenance then moves the replicas of the
  /// shards to which it is attached.
  ///
  /// - Parameter accepting: Whether to store it even if the live nodes cannot satisfy it. Their
  ///   stored attributes count, and those in the settings; over the network, in the leader's.
  /// - Throws: `policyUnsatisfiable`, `unacceptedLoss`, `invalidArgument` and `overLimit` of
  ///   `Refusals`.
  public func setPolicy(
    _ policy: PlacementPolicy, accepting: Bool = false
  ) async throws(ClusterError) {
    try await check(policy, accepting: accepting)
    _ = try await propose(.setPolicy(policy))
  }

  package func check(_ policy: PlacementPolicy, accepting: Bool) async throws(ClusterError) {
    try policy.check()
    if !accepting {
      let missing: [String]
      if let client = _parts.client {
        missing = try await client.shortfalls(of: policy)
      } else {
        let state = try await currentState(for: .nothing)
        let settings = _parts.store?.placer?.policy ?? ReplicaPlacementPolicy()
        missing = settings.overridden(by: policy, in: state).shortfalls(on: state.nodes())
      }
      guard missing.isEmpty else { throw Refusals.policyUnsatisfiable((policy.name, missing)) }
    }
  }
}

extension CommandProposer {
  /// Attaches a policy in place of the one that the target has; nil detaches that one. Maintenance
  /// then moves the replicas.
  ///
  /// - Throws: `Refusals.unknownPolicy`, `Refusals.unknownTable`, `unknownDatabase`.
  public func attachPolicy(_ name: String?, to target: PolicyTarget) async throws(ClusterError) {
    _ = try await propose(.attachPolicy(name, to: target))
  }

  /// Removes a policy that is attached to nothing.
  ///
  /// - Throws: `Refusals.unknownPolicy`, `Refusals.policyInUse`.
  public func dropPolicy(named name: String) async throws(ClusterError) {
    _ = try await propose(.dropPolicy(name: name))
  }

  /// Pauses or resumes maintenance for the whole group. Failover goes on during a pause.
  public func setMaintenancePaused(_ isPaused: Bool) async throws(ClusterError) {
    _ = try await propose(.setMaintenancePaused(isPaused))
  }
}
