import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("The role node", .timeLimit(.minutes(10)))
struct NodeRoleTests {
  /// Runs `body` with a member that has the role anna, and with the certificate of the node n1.
  private func withNode(
    _ body: (MemberServer, LoopbackMembers, RemoteControlPlane, TLSFiles) async throws -> Void
  ) async throws {
    let folder = try LoopbackMembers()
    defer { folder.remove() }
    let certificates = try DevelopmentCertificates(in: "\(folder.folder)/certificates")
    let files = try certificates.node("n1", "--role", "node")
    try await withWebGroup {
      $0.security = .tls(try certificates.replica("a"))
      $0.policy = AccessPolicy(anonymousRole: nil, requiresReplicaCertificate: true)
    } _: { servers, members in
      try await servers[0].client.upsertRole(anna("secret 1"))
      var configuration = RemoteConfiguration(addresses: [servers[0].address], name: "n1")
      configuration.security = .tls(files)
      configuration.timeout = .hour
      try await withRemoteControlPlane(configuration) {
        try await body(servers[0], members, $0, files)
      }
    }
  }

  private func anna(_ password: String) -> ClusterRoleDescriptor {
    ClusterRoleDescriptor(name: "anna", passwordHash: PasswordHash(password))
  }

  @Test("It runs its own host, and changes nothing else")
  func writes() async throws {
    try await withNode { server, members, plane, _ in
      var settings = try members.hostConfiguration("n1")
      settings.attributes = [.init(key: "zone", value: "a")]
      try await withShardHost(settings, engine: SharedLog(), on: plane) {
        try await $0.reserveStop()
      }
      #expect(server.member.snapshot().attributes(of: "n1") == settings.attributes)
      #expect(try await server.metric(#"aion_nodes_certificate_expiry_seconds{node="n1"}"#) > 0)
      let start = server.member.snapshot().applied.next
      let attempts: [() async throws -> Void] = [
        { try await plane.upsertRole(anna("mine")) },
        { try await plane.markNode("n1", live: true) },
        { try await plane.reserveStop(of: ["n2"]) },
        { _ = try await members.startHosts(["n2"], engine: SharedLog(), on: plane) },
      ]
      for attempt in attempts {
        let refusal = await #expect(throws: ClusterError.self) { try await attempt() }
        #expect(refusal?.sqlState == "42501")
      }
      // The leader may still be acting on the end of the host, so the state need not be the same.
      let end = try await server.member.putMetadata([1], value: [])
      for try await change in server.member.changes(from: start) {
        let commands = change.batch.commands
        #expect(!commands.contains(.upsertRole(anna("mine"))))
        #expect(!commands.contains(.markNode("n1", live: true)))
        #expect(!commands.contains { "\($0)".contains("n2") })
        if change.index == end { break }
      }
    }
  }

  @Test("No read, state or change shows it a hash, and its cache follows without starting anew")
  func reads() async throws {
    try await withNode { server, _, plane, _ in
      try await withCachedControlPlane(plane) { cache in
        var seen = cache.snapshot().roles()
        for password in ["secret 2", "secret 2", "secret 3"] {
          try await server.client.upsertRole(anna(password))
          try await cache.synchronize()
          seen += cache.snapshot().roles()
          #expect(cache.snapshot().catalogVersion == server.member.snapshot().catalogVersion)
        }
        seen += try await plane.roles()
        seen.append(try #require(try await plane.role(named: "anna")))
        #expect(
          seen.count == 6
            && seen.allSatisfy { $0.passwordHash?.revealed.hasPrefix("!hidden") == true })
        #expect(cache.activity.snapshots == 1)
      }
    }
  }

  @Test("It has the same rights over HTTP, and saves no backup", .needs("curl"))
  func otherDoors() async throws {
    try await withNode { server, members, _, files in
      let identity = try #require(files.identity)
      let host =
        #"{"rpcEndpoint":"h:1","agent":"1","disk":"1","sequence":"1","#
        + #""timeToLiveMilliseconds":600000}"#
      let cases = [
        ("nodes/n1/host", host, "200"), ("nodes/n2/host", host, "403"),
        ("nodes/n1/attributes", "{}", "200"),
        ("nodes/n2/attributes", "{}", "403"), ("default-database", #"{"owner":"a"}"#, "403"),
      ]
      for (path, body, status) in cases {
        let url = "https://127.0.0.1:\(server.apiAddress?.port ?? 0)/v1/\(path)"
        let curl = try await Program.run(
          "curl",
          [
            "-s", "--noproxy", "*", "-w", "%{http_code}", "--cacert", files.authority, "--cert",
            identity.certificate, "--key", identity.key, "--json", body, url,
          ])
        #expect(curl.output.hasSuffix(status), "\(path): \(curl.output)")
      }
      let saved = try await Program.run(
        "aionctl",
        [
          "snapshot", "save", "\(members.folder)/backup", "-s", "\(server.address)", "--timeout",
          "120", "--authority", files.authority, "--certificate", identity.certificate, "--key",
          identity.key,
        ])
      #expect(saved.exitCode != 0 && saved.errors.contains("the role node"), "\(saved.errors)")
    }
  }
}
