import AionModel
import AionPostgres
import AionRPC
import ClusterRig
import Foundation
import TestSupport
import Testing

@Suite(
  "psql sends what followers send before they follow",
  .enabled(if: Psql.isInstalled, "\(Psql.reason)"), .timeLimit(.minutes(5)))
struct PsqlReplicationTests {
  private let source: MemorySource

  init() throws { source = try .sample() }

  private func run(
    _ commands: String..., on server: PostgresServer, user: String = "root",
    replication: String = "database"
  ) async throws -> Program {
    let psql = Psql(
      server: server, user: user, password: user == "root" ? "other" : "secret",
      options: "replication=\(replication)")
    return try await psql.run(commands, arguments: ["-Atq"])
  }

  @Test("A subscription copies a table within the transaction of its slot")
  func copy() async throws {
    let server = try await PostgresServer.start(for: source)
    let copy = try await run(
      "IDENTIFY_SYSTEM", "BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ",
      "CREATE_REPLICATION_SLOT \"sync\" LOGICAL pgoutput (SNAPSHOT 'use')",
      "COPY public.nodes (node, is_live) TO STDOUT", "COMMIT", on: server)
    #expect(copy.errors == "")
    #expect(
      copy.output == """
        7|1|0/C|aion
        sync|0/C||pgoutput
        node-a\tt
        node-b\tt
        node-c\tt

        """)
    let slots = "SELECT slot_name, plugin, active, confirmed_flush_lsn FROM pg_replication_slots"
    #expect(try await run(slots, on: server).output == "sync|pgoutput|f|0/C\n")
    // A subscription may drop a slot that no longer exists.
    let drop = "DROP_REPLICATION_SLOT sync WAIT"
    let dropped = try await run(drop, drop, on: server)
    #expect(dropped.exitCode == 0)
    #expect(dropped.errors.hasPrefix("WARNING:  this member has no replication slot \"sync\""))
    #expect(server.slots.isEmpty)
    await server.close()
  }

  @Test(
    "What is refused, and what works instead",
    arguments: [
      ("CREATE_REPLICATION_SLOT s PHYSICAL", "CREATE SUBSCRIPTION"),
      ("CREATE_REPLICATION_SLOT s LOGICAL pgoutput (SNAPSHOT 'use')", "REPEATABLE READ"),
      ("DROP_REPLICATION_SLOT s", "--create-slot"),
    ])
  func refusals(command: String, advice: String) async throws {
    let server = try await PostgresServer.start(for: source)
    let refused = try await run(command, on: server)
    #expect(refused.errors.contains(advice), "\(refused.errors)")
    await server.close()
  }

  @Test("Only who may read everything follows, and nobody PostgreSQL's own log")
  func logins() async throws {
    let server = try await PostgresServer.start(for: source)
    let anna = try await run("IDENTIFY_SYSTEM", on: server, user: "anna")
    #expect(anna.errors.contains("must be superuser to follow the control plane"))
    let physical = try await run("IDENTIFY_SYSTEM", on: server, replication: "true")
    #expect(physical.errors.contains("PostgreSQL's own log, which does not exist here"))
    #expect(physical.errors.contains("CREATE SUBSCRIPTION"))
    let plain = try await Psql(server: server, user: "root", password: "other")
      .run("IDENTIFY_SYSTEM")
    #expect(plain.errors.contains("replication=database"))
    await server.close()
  }

  @Test("A member that reaches no leader sends followers on to the next one")
  func isolation() async throws {
    let lost = try MemorySource.sample()
    lost.refusal = .notLeader(leader: nil, address: nil)
    let isolated = try await PostgresServer.start(for: lost) { $0.limits.election = .zero }
    let refused = try await run("IDENTIFY_SYSTEM", on: isolated)
    #expect(refused.errors.contains("does not reach the leader"), "\(refused.errors)")
    let server = try await PostgresServer.start(for: source)
    let ports = "\(isolated.address.port),\(server.address.port)"
    let moved = try await Psql(
      server: server, user: "root", password: "other",
      options: "host=127.0.0.1,127.0.0.1 port=\(ports) replication=database"
    ).run("IDENTIFY_SYSTEM")
    #expect(moved.output == "7|1|0/C|aion\n", "\(moved.errors)")
    await isolated.close()
    await server.close()
  }

  @Test("The pages of a member show its slots")
  func pages() async throws {
    let port = try FreePorts.take(1)[0]
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path
    let rig = try ClusterRig(
      program: #require(ProgramPath.find("aiond")), folder: folder, founders: 1,
      options: ["--postgres", "127.0.0.1:\(port)"], timeout: .seconds(3_600))
    defer { rig.close() }
    try rig.startAll()
    _ = try await rig.leader()
    let target = "host=127.0.0.1 port=\(port) user=admin dbname=aion replication=database"
    let made = try await Program.run(
      "psql",
      ["-X", "-w", "-Atq", "-d", target, "-c", "CREATE_REPLICATION_SLOT audit LOGICAL json"])
    #expect(made.errors == "")
    let status = try #require(await rig.page("/status", of: 1)).text
    #expect(status.contains("\"slot\":\"audit\""))
    let metrics = try #require(await rig.page("/metrics", of: 1)).text
    #expect(metrics.contains("\naion_postgres_slot_active{slot=\"audit\"} 0\n"))
    #expect(metrics.contains("\naiondb_replica_sender_sessions_started 0\n"))
  }
}
