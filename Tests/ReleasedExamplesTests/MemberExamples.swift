import AionServer
import ServiceLifecycle

func carry(
  directory: String, name: NodeID, founders: String,
  serve: @Sendable (MemberServer) async throws -> Void
) async throws {
  // founders: "a=127.0.0.1:7401,b=127.0.0.1:7402,c=127.0.0.1:7403"; name: "a", "b" or "c"
  let configuration = try ServerConfiguration(directory: directory, name: name, founders: founders)
  try await withMemberServer(configuration) { server in
    try await server.client.bootstrapDefault(owner: "anna")  // on any member
    try await serve(server)
  }
}

func greet(
  directory: String, name: NodeID, founders: String,
  serve: @Sendable (MemberServer) async throws -> Void
) async throws {
  // founders: "a=127.0.0.1:7401,b=127.0.0.1:7402,c=127.0.0.1:7403"; name: "a", "b" or "c"
  let configuration = try ServerConfiguration(directory: directory, name: name, founders: founders)
  try await withMemberServer(configuration) { server in
    let store = server.client
    try await store.put("hello", at: name.name, in: Keyspace<String>("greeting/"))
    try await serve(server)  // the rest of your program
  }
}

func runApplication(
  _ configuration: ServerConfiguration, logger: Logger,
  makeApplication: (RemoteControlPlane) -> any Service
) async throws -> ServiceGroup {
  let server = try await MemberServer.start(configuration, logger: logger)
  try await server.untilReady()
  let application = makeApplication(server.client)
  let group = ServiceGroup(services: [server, application], logger: logger)
  return group
}

func grow(directory: String, at address: Address) async throws -> MemberServer {
  var configuration = ServerConfiguration(directory: directory, name: .local, listen: address)
  configuration.upgrade = .automatic
  let first = try await MemberServer.start(configuration)
  return first
}

func join(
  directory: String, name: NodeID, at address: Address, first: MemberServer
) async throws -> MemberServer {
  let joining = ServerConfiguration(
    directory: directory, name: name, listen: address, beginning: .joining([first.address]))
  let next = try await MemberServer.start(joining)
  return next
}

func secure(_ configuration: inout ServerConfiguration) {
  configuration.security = .tls(
    TLSFiles(certificate: "replica-a.pem", key: "replica-a.key", authority: "ca.pem"))
}

/// `directory` exists. `address` is where this process takes requests for rows.
func runNode(
  name: NodeID, directory: String, address: String, founders: String, engine: any ShardEngine,
  serve: @Sendable (ShardHost, ShardRouter, TableKey) async throws -> Void
) async throws {
  var member = try ServerConfiguration(
    directory: "\(directory)/member", name: name, founders: founders)
  member.sharding.isEnabled = true  // The leader repairs and balances shards.
  try await withMemberServer(member) { server in
    let node = ShardHost.Configuration(node: name, address: address, directory: directory)
    try await withShardHost(node, engine: engine, on: server.client) { host in
      let orders = try await ordersTable(on: server)
      try await serve(host, server.router, orders)
    }
  }
}

/// Every process may call it, at every start.
func ordersTable(on server: MemberServer) async throws -> TableKey {
  // A new table is placed on the nodes that are live then.
  var state = server.member.snapshot()
  while state.tables().isEmpty, state.liveNodes().count < 3 {
    state = try await server.member.snapshot(atLeast: state.applied.next)
  }
  try await server.client.bootstrapDefault(owner: "anna")
  let orders = try await server.client.createTable(
    "orders", in: .default, shards: 8, ifNotExists: true)
  return orders
}

func runServices(
  _ configuration: ServerConfiguration, _ node: ShardHost.Configuration, engine: any ShardEngine,
  logger: Logger
) async throws -> (ServiceGroup, MemberServer) {
  let server = try await MemberServer.start(configuration, logger: logger)
  try await server.untilReady()
  let host = try await ShardHost.start(node, engine: engine, on: server.client)
  let group = ServiceGroup(services: [server, host], logger: logger)
  return (group, server)
}
