import AionServer
import ServerSupport
import Synchronization
import TestSupport
import Testing

@Suite("Changing the tokens of a cluster without TLS", .serialized, .timeLimit(.minutes(5)))
struct TokenRollTests {
  private final class Flag: Sendable {
    let isSet = Atomic(false)
  }

  private let open = TransportSecurity.plaintext(beyondLoopback: true)

  private func policy(_ admins: String..., isOpen: Bool = false) -> AccessPolicy {
    var policy = AccessPolicy()
    if !admins.isEmpty {
      policy.tokens =
        admins.map { AccessToken($0, role: .admin) } + [AccessToken("app", role: .writer)]
    }
    if isOpen { policy.anonymousRole = .admin }
    return policy
  }

  /// Renews one member after the other, the leader last. Meanwhile each member takes writes over
  /// HTTP and through its own client, and none may fail.
  private func roll(
    _ servers: [MemberServer], to policy: AccessPolicy, showing token: String?
  ) async throws {
    for renewed in servers.reversed() {
      let renewal = Flag()
      try await withThrowingTaskGroup { writers in
        for server in servers {
          writers.addTask {
            var web = try WebClient(server)
            if let token { web = web.with("Authorization", "Bearer \(token)") }
            var left = 5
            while left > 0 {
              if renewal.isSet.load(ordering: .relaxed) { left -= 1 }
              try await web.ok("PUT /v1/metadata/a", "{'text':'1'}")
              try await server.client.put(1, at: "a", in: Keyspace<Int>("n/"))
            }
          }
        }
        try renewed.renew(open, policy)
        renewal.isSet.store(true, ordering: .relaxed)
        try await writers.waitForAll()
      }
    }
  }

  @Test("Tokens are introduced without a failed write")
  func introduction() async throws {
    try await withWebGroup(of: 3) {
      $0.security = open
    } _: { servers, _ in
      try await roll(servers, to: policy("boss", isOpen: true), showing: nil)
    }
  }

  @Test("A leaked token is replaced without a failed write", arguments: [false, true])
  func leak(isNewFirst: Bool) async throws {
    try await withWebGroup(of: 3) {
      $0.security = open
      $0.policy = policy("old")
    } _: { servers, _ in
      try await keepLooking(for: "level 8") { servers[0].member.snapshot().featureLevel >= 8 }
      try await roll(
        servers, to: isNewFirst ? policy("new", "old") : policy("old", "new"), showing: "app")
      try await roll(servers, to: policy("new"), showing: "app")
      let leaked = try WebClient(servers[0]).with("Authorization", "Bearer old")
      #expect(try await leaked("GET /v1/roles").status == 401)
    }
  }

  @Test("A corrected token counts without a restart")
  func corrected() async throws {
    try await withWebGroup(of: 3) {
      $0.security = open
      $0.policy = policy($0.name == "c" ? "wrong" : "boss")
    } _: { servers, _ in
      for server in servers { try server.renew(open, policy("boss")) }
      try await keepLooking(for: "the newest level") {
        _ = try? await servers[0].client.propose(.raiseFeatureLevel(to: .newest))
        return servers.allSatisfy { $0.member.snapshot().featureLevel == .newest }
      }
    }
  }
}
