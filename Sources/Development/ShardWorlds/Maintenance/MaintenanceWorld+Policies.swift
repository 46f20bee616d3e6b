import AionCatalog
import AionModel
import AionPlacement
import AionSimulation

// Every policy spreads by zone, and has at least three voters, so that a node may die.

extension MaintenanceWorld {
  private static let policyNames = ["p", "q", "r"]
  private static let ssd = NodeAttributeConstraint(key: "disk", value: "ssd")

  /// Gives each of the two databases two tables, of which three have a policy of their own.
  func beginPolicies() {
    var commands: [Command] = [.raiseFeatureLevel(to: .newest)]
    commands += Self.policyNames.map { .setPolicy(randomPolicy(named: $0)) }
    commands += nodes.map { .setNodeAttributes($0.id, to: [Self.ssd]) }
    commands += ["two", "three"].map {
      .createDatabase(CreateDatabaseRequest(name: $0, owner: "owner"), createdAt: .epoch)
    }
    let placements = scenario.shards.prefix(3).map(\.placements)
    for (number, policy) in (Self.policyNames + [nil]).enumerated() {
      let request = CreateTableRequest(
        name: "t\(number)", database: DatabaseID(UInt32(2 + number / 2)), policy: policy)
      commands.append(.createTable(request, placements: placements))
    }
    for command in commands {
      guard
        case .failure(let error) = state.apply(
          CommandBatch(command), at: state.snapshot.applied.next)
      else { continue }
      fail("beginning", "\(command): \(error)")
    }
    every(.seconds(12)) { [self] in
      if !isHealing { changeRules() }
      return !isHealing
    }
  }

  private func randomPolicy(named name: String) -> PlacementPolicy {
    let zone = NodeAttributeConstraint(
      key: "zone", value: faults.one(of: MaintenanceScenario.zones))
    return PlacementPolicy(
      name: name, voters: faults.one(of: [3, 3, scenario.nodesPerZone > 2 ? 5 : 3]),
      requiredAttributes: faults.one(of: [[], [Self.ssd]]), spreadAttributes: ["zone"],
      leasePreferences: faults.one(of: [[], [zone]]))
  }

  private func changeRules() {
    let (snapshot, name) = (state.snapshot, faults.one(of: Self.policyNames))
    let table = faults.one(of: snapshot.tables()).key
    let command: Command
    switch faults.below(snapshot.isMaintenancePaused ? 8 : 6) {
    case 0: command = .setPolicy(randomPolicy(named: name))
    case 1:
      let targets: [PolicyTarget] = [.cluster, .database(table.database), .table(table)]
      command = .attachPolicy(faults.one(of: [name, name, nil]), to: faults.one(of: targets))
    case 2, 3:
      let disk = NodeAttributeConstraint(key: "disk", value: faults.one(of: ["ssd", "hdd", "hdd"]))
      command = .setNodeAttributes(faults.one(of: nodes).id, to: [disk])
    case 4: command = .splitShard(faults.one(of: Array(snapshot.shards(of: table))).key)
    default: command = .setMaintenancePaused(!snapshot.isMaintenancePaused)
    }
    note("rules changed", "\(command)")
    propose(CommandBatch(command))
  }

  /// Resumes maintenance, and leaves enough suitable nodes beside a dead and a draining one.
  func healPolicies() {
    let slow = nodes.filter { !state.snapshot.attributes(of: $0.id).contains(Self.ssd) }
    for node in slow.dropFirst(scenario.nodesPerZone - 1) {
      propose(CommandBatch(.setNodeAttributes(node.id, to: [Self.ssd])))
    }
    if state.snapshot.isMaintenancePaused { propose(CommandBatch(.setMaintenancePaused(false))) }
  }

  /// Whether the node has the attributes that the shard's policy requires.
  func suits(_ node: NodeID, _ shard: ShardKey) -> Bool {
    let required = state.snapshot.policy(of: .table(shard.table))?.requiredAttributes ?? []
    return required.allSatisfy(state.snapshot.attributes(of: node).contains)
  }

  /// Checks the plans of one step against the pause, the policies and the limits.
  func checkRules(of changes: [ShardChange], in step: MaintenancePass.Step) {
    for change in changes {
      if state.snapshot.isMaintenancePaused {
        note("plan in a pause", "\(change.shard)")
        if !change.isFailover { fail("a pause allows only failover", "\(change)") }
      }
      if !change.added.allSatisfy({ suits($0.node, change.shard) }) {
        fail("required attributes", "\(change)")
      }
    }
    let options = scenario.rules.options
    let limit =
      switch step {
      case .promote, .repair, .remove: options.repair.maxRepairs
      case .move: options.replicaBalance?.maxMoves ?? options.maxSpreadMoves
      case .lead: options.leadership.maxTransfers
      }
    let count = changes.count { !$0.isFailover }
    if count > limit { fail("limits", "\(count) plans of step \(step), \(limit) are allowed") }
  }
}
