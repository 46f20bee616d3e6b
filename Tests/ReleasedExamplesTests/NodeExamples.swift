import AionRPC

// The examples of agents, fragments, hosts and routers in Docs/Shards and their doc comments.

// MARK: Agents

/// The reader's engine, as far as the examples call it.
protocol SelfFencingEngine: Sendable {
  func positionsOfAllReplicas() async -> [ShardKey: ApplyPosition]
  func confirmWithMajority(of shard: ShardKey, epoch: PlacementEpoch) async throws
}

struct NotServing: Error {}

func runAgent(for engine: some SelfFencingEngine) async throws {
  let members = [Address(host: "10.0.0.1", port: 7400), Address(host: "10.0.0.2", port: 7400)]
  let plane = RemoteControlPlane(RemoteConfiguration(addresses: members, name: "node-7"))
  let configuration = NodeAgent.Configuration(node: "node-7", rpcEndpoint: "10.0.0.7:7000") {
    NodeProgress(shards: await engine.positionsOfAllReplicas())
  }
  let agent = try await NodeAgent.start(configuration, on: plane)

  // At shutdown: the node is marked down at once, and not only after its TTL.
  await agent.stop(.goodbye)
}

func checkLeadership(
  of shard: ShardKey, engine: some SelfFencingEngine, agent: NodeAgent, plane: RemoteControlPlane
) async throws {
  // These checks only spare useless work. The leadership may move right after them.
  guard agent.validFor > .zero, let lease = try await plane.currentLease(of: shard),
    lease.leader == "node-7"
  else { throw NotServing() }
  // This check makes the read safe: voters that know a higher epoch refuse.
  try await engine.confirmWithMajority(of: shard, epoch: lease.epoch)
}

// MARK: Fragments

private func scan(_ plan: [UInt8], until deadline: ContinuousClock.Instant?) async -> [UInt8] { [] }

struct ScanHandler: FragmentHandler {
  func execute(_ fragment: Fragment, into result: FragmentOutput) async throws(ClusterError) {
    let rows = await scan(fragment.plan.body, until: fragment.deadline)
    try await result.send(rows)  // Call it as often as needed. It waits for a slow reader.
  }
}

func serveFragments(remote: RemoteControlPlane) async throws -> FragmentServer {
  let cache = try await CachedControlPlane.start(remote)
  let setup = FragmentServer.Setup(
    node: "node-7", cluster: try await remote.status().cluster,
    address: Address(host: "127.0.0.1", port: 7000))
  let server = try await FragmentServer.start(setup, catalog: cache, handler: ScanHandler())
  return server
}

func coordinate(
  _ query: QueryID, scanning shard: ShardKey, on node: NodeID, plan: [UInt8], scope: TxnScope,
  cache: CachedControlPlane
) async throws -> [UInt8] {
  let executor = FragmentExecutor(FragmentExecutor.Configuration(name: "node-3"), nodes: cache)

  let catalog = cache.snapshot()  // Choose `shard` and `node` from this snapshot.
  let options = FragmentRuntimeOptions(
    queryID: query, fragmentID: 1, catalogVersion: catalog.catalogVersion,
    placementEpoch: catalog.placementEpoch, txnScope: scope, timeout: .seconds(5))
  let rows = try await executor.execute(
    on: node, FragmentPlan("scan orders", on: shard, body: plan), options: options)
  return rows
}

// MARK: The sharded store

func runHost(
  in directory: String, engine: any ShardEngine, plane: RemoteControlPlane, shard: ShardKey,
  epoch: PlacementEpoch
) async throws -> Bool {
  let node = ShardHost.Configuration(node: "n1", address: "10.0.0.1:7000", directory: directory)
  let host = try await ShardHost.start(node, engine: engine, on: plane)

  // For each read, after the request has arrived:
  let mayReadOwnCopy = host.holdsLease(of: shard, epoch: epoch)

  // At shutdown. The engine must go on replicating until this call returns.
  await host.stop()
  return mayReadOwnCopy
}

enum NodeReply { case value(String), notLeader, unknown }

struct OutcomeUnknown: Error {}

func sendThroughRouter(
  _ operation: String, of table: TableKey, key: [UInt8], isRead: Bool, plane: RemoteControlPlane,
  send: (String, _ address: String, ShardKey) async throws -> NodeReply
) async throws -> String {
  let router = ShardRouter(try await CachedControlPlane.start(plane))
  let value = try await router.withLeader(of: table, key: key, mayRepeat: isRead) { route in
    switch try await send(operation, route.address, route.shard) {
    case .value(let value): return value
    case .notLeader: throw ShardRouter.NotDone()  // The router tries again.
    case .unknown: throw OutcomeUnknown()  // The router tries again only with mayRepeat.
    }
  }
  return value
}
