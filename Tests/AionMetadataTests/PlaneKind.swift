import AionServer
import ServerSupport
import Testing

/// The kinds of control planes. The same tests run on each.
enum PlaneKind: CaseIterable {
  case memory, embedded, member, remote, cache, session

  /// - Parameter sharding: The settings of an embedded control plane or a server.
  func run(
    sharding: ShardingConfiguration = ShardingConfiguration(),
    _ body: (TestedPlane) async throws -> Void
  ) async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    switch self {
    case .memory:
      let plane = InMemoryControlPlane()
      _ = try plane.propose(CommandBatch(.raiseFeatureLevel(to: .newest)))
      try await body(TestedPlane(plane: plane, other: plane) { plane.feed.close() })
    case .embedded:
      var settings = DurableConfiguration()
      settings.sharding = sharding
      try await withDurableControlPlane(at: members.folder + "/a", configuration: settings) {
        plane in
        _ = try await plane.propose(.raiseFeatureLevel(to: .newest))
        try await body(TestedPlane(plane: plane, other: plane) { await plane.close() })
      }
    case .member, .remote, .cache, .session:
      try await members.withServer(sharding: sharding) { server in
        let remote = RemoteControlPlane(.init(ofLoneMember: server.address, name: "operator"))
        let tested = try await client(of: server, remote)
        do { try await body(tested) } catch { Issue.record(error) }
        await remote.close()
      }
    }
  }

  private func client(
    of server: MemberServer, _ remote: RemoteControlPlane
  ) async throws -> TestedPlane {
    if self == .member {
      return TestedPlane(plane: server.member, other: remote) {
        // First, or the client would try for its whole timeout to close its session.
        await remote.close()
        await server.close()
      }
    }
    // Opens the session, so that later entries can be counted.
    try await remote.deleteMetadata([0])
    if self == .cache {
      let cache = try await CachedControlPlane.start(remote)
      return TestedPlane(plane: cache, other: server.member) { cache.close() }
    }
    let plane: any ChangeSource = self == .remote ? remote : SessionProposer(remote) { _ in false }
    return TestedPlane(plane: plane, other: server.member) { await remote.close() }
  }
}

struct TestedPlane: Sendable {
  let plane: any ChangeSource
  /// For the writes of a rival, and to see what is stored.
  let other: any CommandProposer
  let close: @Sendable () async -> Void

  var state: ClusterSnapshot { get async throws { try await other.snapshot() } }

  /// The keyspace `numbers`, as it is stored.
  var stored: String { get async throws { words(try await state.list(numbers)) } }

  /// Writes as a rival, also from the closure of a transaction.
  func fill(_ values: KeyValuePairs<String, Int>) async throws {
    try await other.outsideTransaction {
      for (key, value) in values { try await other.put(value, at: key, in: numbers) }
    }
  }

  /// Runs a transaction, with a rival's writes between its first attempt and that one's commit.
  ///
  /// - Returns: The number of attempts.
  @discardableResult
  func race(
    _ body: (AtomicEdit) async throws -> Void, against rival: () async throws -> Void
  ) async throws -> Int {
    var attempts = 0
    try await plane.atomically { edit in
      attempts += 1
      try await body(edit)
      if attempts == 1 { try await plane.outsideTransaction { try await rival() } }
    }
    return attempts
  }
}

extension LoopbackMembers {
  /// A lone member at the newest feature level, in the folder `a`.
  func withServer(
    sharding: ShardingConfiguration = ShardingConfiguration(),
    _ body: (MemberServer) async throws -> Void
  ) async throws {
    let server = try await start("a", at: Address(host: "127.0.0.1", port: 0)) {
      $0.sharding = sharding
    }
    try await keepLooking(for: "the first entries of a leader") {
      let state = server.member.snapshot()
      return state.featureLevel == .newest && server.member.status().role == .leader
    }
    do { try await body(server) } catch { Issue.record(error) }
    await server.close()
  }
}

extension RemoteConfiguration {
  /// No attempt times out, so a slow disk leaves no outcome unknown.
  init(ofLoneMember address: Address, name: String) {
    self.init(addresses: [address], name: name, seed: 1)
    timeout = .hour
    attemptTimeout = .hour
  }
}

func withScratchFolder(_ body: (String) async throws -> Void) async throws {
  let members = try LoopbackMembers()
  defer { members.remove() }
  try await body(members.folder)
}

let numbers = Keyspace<Int>("n/")

func words(_ entries: [(key: String, value: Int)]) -> String {
  entries.map { "\($0.key)=\($0.value)" }.joined(separator: " ")
}

extension AtomicEdit {
  func number(_ key: String) async throws -> Int {
    try await get(key, from: numbers) ?? 0
  }

  func add(_ amount: Int, to key: String) async throws {
    try put(await number(key) + amount, at: key, in: numbers)
  }
}

extension CreateDatabaseRequest {
  init(_ name: String) { self.init(name: name, owner: "anna") }
}
