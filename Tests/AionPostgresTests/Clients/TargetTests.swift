import AionPostgres
import AionRPC
import ClusterRig
import TestSupport
import Testing

@Suite("Clients find the member that leads", .timeLimit(.minutes(5)))
struct TargetTests {
  @Test(
    "By target_session_attrs, as with a primary and its standbys",
    .enabled(if: Psql.isInstalled, "\(Psql.reason)"),
    arguments: [
      ("primary", true), ("read-write", true), ("standby", false), ("prefer-standby", false),
      ("read-only", false),
    ])
  func attributes(wanted: String, leads: Bool) async throws {
    let (source, other) = (try MemorySource.sample(), try MemorySource.sample())
    (source.isLeading, other.isLeading) = (leads, !leads)
    let (right, wrong) = (
      try await PostgresServer.start(for: source), try await PostgresServer.start(for: other)
    )
    let hosts = "host=\(wrong.address.host),\(right.address.host)"
    let ports = "port=\(wrong.address.port),\(right.address.port)"
    let psql = Psql(
      server: right, password: "secret",
      options: "\(hosts) \(ports) target_session_attrs=\(wanted)")
    let answer = try await psql.run("\\echo :PORT")
    #expect(answer.output == "\(right.address.port)\n", "\(answer.errors)")
    for server in [right, wrong] { await server.close() }
  }

  @Test("Everything that says so agrees, and clients are told when it changes")
  func changes() async throws {
    let source = try MemorySource.sample()
    source.isLeading = false
    let server = try await PostgresServer.start(for: source) {
      $0.policy = AccessPolicy(anonymousRole: .admin, requiresReplicaCertificate: false)
    }
    var client = try await RawClient(to: server)
    _ = try await client.login()
    let questions = [
      "SHOW in_hot_standby", "SHOW transaction_read_only", "SELECT pg_is_in_recovery()",
      "SELECT pg_is_in_recovery() FROM version",
      "SELECT setting FROM pg_settings WHERE name = 'in_hot_standby'",
    ]
    var answers: [String] = []
    for isLeading in [false, true] {
      source.isLeading = isLeading
      for question in questions {
        try await client.query(question)
        var message = try await client.next()
        while message.letter != "Z" {
          // The column count and the value's length precede the value.
          if message.letter == "D" { message.body.removeFirst(6) }
          if ["S", "D"].contains(message.letter) {
            answers.append(String(decoding: message.body, as: UTF8.self))
          }
          message = try await client.next()
        }
      }
    }
    #expect(
      answers == [
        "on", "on", "t", "t", "on", "in_hot_standby\0off\0", "off", "off", "f", "f", "off",
      ])
    try await client.close()
    await server.close()
  }

  @Test(
    "In a group, whichever that is", .processGroup, .enabled(if: Psql.isInstalled, "\(Psql.reason)")
  )
  func group() async throws {
    let group = try ServedGroup()
    defer { group.rig.close() }
    _ = try await group.rig.leader()
    // At least one of the orders does not begin with the leader.
    for order in [[1, 2, 3], [3, 2, 1]] {
      let role = "r\(order[0])"
      let arguments = [
        "-X", "-w", "-At", "-d", "\(group.target(order)) target_session_attrs=primary",
        "-c", "CREATE ROLE \(role)", "-c", "SELECT count(*) FROM roles WHERE name = '\(role)'",
      ]
      var output = ""
      // On a busy machine another member may take over in between.
      while !output.hasSuffix("1\n") {
        output = try await Program.run("psql", arguments).output
      }
    }
  }
}
