import AionCatalog
import AionModel
import AionPlacement
import AionSimulation

// Tables, policies and nodes come and go.
extension LeadershipWorld {
  /// A table of one to five voters, placed by the shipped planner.
  func creationOfTable(_ kind: LeadershipKind) -> CommandBatch {
    let policy = somePolicy()
    lastName += 1
    let request = CreateTableRequest(
      name: "t\(lastName)", database: database, policy: policy.name, leadership: kind)
    var future = ClusterState(state.snapshot)
    future.apply(CommandBatch(.setPolicy(policy)), at: future.snapshot.applied.next)
    let placements = request.placements(
      ofShards: random.number(in: 1...2), in: future.snapshot, by: rules.policy,
      observed: leader?.supervisor.watch.observationsForNewTables(in: state.snapshot) ?? .init())
    return CommandBatch([.setPolicy(policy), .createTable(request, placements: placements)])
  }

  /// Now and then the operator asks for a kind of leadership that the hosts do not have.
  func createTable() {
    guard shards.count < 8 else { return }
    let isMistaken = random.happens(.percent(20)) && state.snapshot.node("gateway") == nil
    let other: LeadershipKind = scenario.leadership == .granted ? .reported : .granted
    let batch = creationOfTable(isMistaken ? other : scenario.leadership)
    do throws(ClusterError) {
      try batch.checkHosts(in: state.snapshot)
      proposeAsClient(batch)
    } catch {
      note("table refused", error.message)
    }
  }

  /// The first table stays, so that faults always find a shard. Some ids are used again at once.
  func dropTable(_ table: TableKey) {
    guard table != shards[0].key.table else { return }
    proposeAsClient(CommandBatch(.dropTable(table)))
    guard scenario.leadership == .granted, random.happens(.percent(40))
    else { return }
    lastName += 1
    let again = CreateTableRequest(name: "t\(lastName)", database: database, id: table.relation)
    proposeAsClient(CommandBatch(.createTable(again, placements: [placements(of: 0)])))
  }

  func changePolicy(of table: TableKey) {
    let policy = somePolicy()
    proposeAsClient(
      CommandBatch([.setPolicy(policy), .attachPolicy(policy.name, to: .table(table))]))
  }

  private func somePolicy() -> PlacementPolicy {
    let voters = random.number(in: 1...min(5, scenario.nodes))
    return PlacementPolicy(name: "voters\(voters)", voters: voters)
  }

  func join() {
    lastName += 1
    guard let node = try? NodeID("n\(lastName)") else { return }
    names.append(node)
    start(node)
  }

  /// It has no replicas, so the planners would like it best.
  func addHostlessNode() {
    propose(CommandBatch(.upsertNode(NodeDescriptor(id: "gateway", rpcEndpoint: "gateway:1"))))
  }

  /// Replaces a node that has died, or is drained. It is removed once it has no replicas.
  func takeOut(_ node: NodeID, mayDie: Bool = true) {
    guard leaving.isEmpty, state.snapshot.host(of: node) != nil else { return }
    leaving.insert(node)
    join()
    if mayDie, random.happens(.percent(50)),
      shards.allSatisfy({ hasMajority($0.key, without: node) })
    {
      scrap(node)
    }
    every(.milliseconds(500)) { [self] in
      guard !state.snapshot.awaitsConfirmation, !isPutBack else { return true }
      guard let known = state.snapshot.node(node) else {
        scrap(node)
        leaving.remove(node)
        return false
      }
      // The operator does not wait for the kept copies of a node that is gone.
      let catalog = state.snapshot
      if (names.contains(node) ? catalog.copyCount(on: node) : catalog.placementCount(on: node))
        == 0
      {
        propose(CommandBatch(.removeNode(node)))
      } else if names.contains(node), !known.isDraining {
        propose(CommandBatch(.setNodeDraining(node, to: true)))
      }
      return true
    }
  }

  func stop(_ node: NodeID) {
    stopped.insert(node)
    for process in processes where process.node == node { kill(process) }
  }

  private func scrap(_ node: NodeID) {
    stop(node)
    disks[node] = nil
    names.removeAll { $0 == node }
  }
}
