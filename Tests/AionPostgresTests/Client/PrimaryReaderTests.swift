import AionPostgres
import AionRPC
import AionSQL
import ClusterRig
import Foundation
import Testing

@Suite("The primary of a PostgreSQL is asked for its standbys", .timeLimit(.minutes(5)))
struct PrimaryReaderTests {
  private static func rows(
    isStandby: Bool = false, maySee: Bool = true, name: String = "node-a", timeline: Int = 1
  ) -> [PrimarySession.Row] {
    let own = [isStandby ? "t" : "f", maySee ? "t" : "f", name, isStandby ? nil : "0/3000100"]
    let end = [isStandby ? nil : "0000000\(timeline)0000000000000003", "start of \(name)"]
    return [
      own + ["node-b", "7 12:00", "streaming", "0/3000100", "0/3000000", "12:01", "3"] + end,
      own + ["node-c", "8 12:00", "startup", nil, nil, nil, nil] + end,
    ]
  }

  /// Other tests may keep this process from answering for a while.
  private func reader(_ target: String) throws -> PrimaryReader {
    PrimaryReader(try PostgresTarget(target), timeLimit: .seconds(300), seed: 1)
  }

  @Test("It says how far each is")
  func report() async throws {
    let server = try await ScriptedPrimary(rows: Self.rows())
    let report = try await reader(server.target).read()
    #expect(report.name == "node-a" && report.position.description == "0/3000100")
    #expect(report.standbys.map(\.name) == ["node-b", "node-c"])
    #expect(report.standbys.map { report.lag(of: $0) } == [256, nil])
    #expect(report.standbys.map(\.isStreaming) == [true, false])
    #expect(report.standbys.map(\.silence) == [.seconds(3), .zero])
    try await server.close()
  }

  @Test("The connection is kept, and made again when it is gone")
  func connections() async throws {
    let server = try await ScriptedPrimary(rows: Self.rows())
    let reader = try reader(server.target)
    _ = try await reader.read()
    _ = try await reader.read()
    #expect(server.count == 1)
    try await server.hangUp()
    _ = try await reader.read()
    #expect(server.count == 2)
    await reader.close()
    _ = try await reader.read()
    #expect(server.count == 3)
    try await server.close()
  }

  @Test("A reader that is gone leaves no connection behind")
  func release() async throws {
    let server = try await ScriptedPrimary(rows: Self.rows())
    _ = try await reader(server.target).read()
    while server.isConnected {
      try Task.checkCancellation()
      await Task.yield()
    }
    #expect(server.count == 1)
    try await server.close()
  }

  @Test("Several may ask at a time, over one connection")
  func together() async throws {
    let server = try await ScriptedPrimary(rows: Self.rows())
    let reader = try reader(server.target)
    async let first = reader.read()
    async let second = reader.read()
    let reports = try await [first, second]
    // Not their silence, which grows with the time between the answers.
    #expect(
      reports.map { $0.standbys.map(\.name) } == [["node-b", "node-c"], ["node-b", "node-c"]])
    #expect(server.count == 1 && server.questions == 2, "each got an answer to its own question")
    try await server.close()
  }

  @Test("After a failure it does not try again at once, and says the same")
  func backoff() async throws {
    let server = try await ScriptedPrimary(rows: Self.rows())
    let refusal = PostgresError("53300", "sorry, too many clients already")
    server.refusal = refusal
    let reader = try reader(server.target)
    let now = ContinuousClock.now
    for _ in 1...3 {
      await #expect(throws: ClientFault.refused(refusal)) { try await reader.read(at: now) }
    }
    #expect(server.count == 1)
    try await server.close()
  }

  /// Polls until there is a report, skipping the backoff each time.
  private func report(
    of reader: PrimaryReader, from start: ContinuousClock.Instant
  ) async throws -> PrimaryReport {
    var now = start
    while true {
      try Task.checkCancellation()
      now += .seconds(60)
      if let report = try? await reader.read(at: now) { return report }
      await Task.yield()
    }
  }

  @Test("Nobody waits for a primary that has failed; it is asked in the background")
  func background() async throws {
    let server = try await ScriptedPrimary(rows: Self.rows())
    let refusal = PostgresError("57P03", "the database system is starting up")
    server.refusal = refusal
    let reader = try reader(server.target)
    let now = ContinuousClock.now
    await #expect(throws: ClientFault.refused(refusal)) { try await reader.read(at: now) }
    // The server accepts connections but no longer answers.
    server.isSilent = true
    for _ in 1...3 {
      await #expect(throws: ClientFault.refused(refusal)) {
        try await reader.read(at: now + .seconds(60))
      }
    }
    while server.count < 2 {
      try Task.checkCancellation()
      await Task.yield()
    }
    #expect(server.count == 2, "one question at a time")
    (server.refusal, server.isSilent) = (nil, false)
    try await server.hangUp()
    #expect(try await report(of: reader, from: now + .seconds(60)).name == "node-a")
    try await server.close()
  }

  @Test("Of several hosts it takes the primary")
  func hosts() async throws {
    let standby = try await ScriptedPrimary(rows: Self.rows(isStandby: true))
    let primary = try await ScriptedPrimary(rows: Self.rows())
    let report = try await reader(of: [standby, primary]).read()
    #expect(report.name == "node-a" && report.conflict == nil)
    let alone = try reader(standby.target)
    let complaint = await complaint(of: alone)
    #expect(complaint.contains("this PostgreSQL is a standby"))
    try await standby.close()
    try await primary.close()
  }

  private func reader(of servers: [ScriptedPrimary]) throws -> PrimaryReader {
    let hosts = servers.map { _ in "127.0.0.1" }.joined(separator: ",")
    let ports = servers.map { $0.target.split(separator: " ")[1].dropFirst(5) }
    return try reader(
      "host=\(hosts) port=\(ports.joined(separator: ",")) user=aion sslmode=disable")
  }

  @Test("Of two primaries it takes the higher timeline, names both, and has no standby caught up")
  func twoPrimaries() async throws {
    let former = try await ScriptedPrimary(rows: Self.rows())
    let promoted = try await ScriptedPrimary(rows: Self.rows(name: "node-d", timeline: 2))
    let alone = try await reader(of: [promoted]).read()
    #expect(alone.caughtUpNodes(within: .mebibytes(1)) == ["node-b"])
    let reader = try reader(of: [former, promoted])
    let report = try await reader.read()
    #expect(report.name == "node-d" && report.timeline == 2)
    #expect(report.conflict?.contains(/two primaries.*timeline 1.*timeline 2/) == true)
    #expect(report.caughtUpNodes(within: .mebibytes(1)).isEmpty)
    // The former primary is not believed just because it is the only one that answers.
    try await promoted.close()
    #expect(await complaint(of: reader).contains("is a former primary, on timeline 1"))
    try await former.close()
  }

  @Test("One server at two addresses is one primary")
  func twoAddresses() async throws {
    let server = try await ScriptedPrimary(rows: Self.rows())
    #expect(try await reader(of: [server, server]).read().conflict == nil)
    try await server.close()
  }

  private func complaint(of reader: PrimaryReader) async -> String {
    do throws(ClientFault) { return "read: \(try await reader.read())" } catch {
      return "\(error)"
    }
  }

  @Test("A role that may not see how far standbys are is told what it lacks")
  func rights() async throws {
    let server = try await ScriptedPrimary(rows: Self.rows(maySee: false))
    let complaint = await complaint(of: try reader(server.target))
    #expect(complaint.contains("GRANT pg_monitor TO aion"))
    try await server.close()
  }

  @Test("What clients have read of the catalog is no data of a node")
  func controlPlane() async throws {
    let server = try await PostgresServer.start(for: MemorySource.sample())
    let target = "host=127.0.0.1 port=\(server.address.port) user=root password=other dbname=aion"
    let complaint = await complaint(of: try reader(target))
    #expect(complaint.contains("this is an aiond, not a PostgreSQL"))
    let wrong = try reader(target.replacing("other", with: "another"))
    #expect(await self.complaint(of: wrong).contains("password authentication failed"))
    await server.close()
  }

  @Test("Over TLS the login goes only to a server that the authority vouches for")
  func protection() async throws {
    let folders = (1...2).map { _ in
      FileManager.default.temporaryDirectory.appending(path: "pg-\(UUID())").path
    }
    defer { for folder in folders { try? FileManager.default.removeItem(atPath: folder) } }
    let own = try DevelopmentCertificates(in: folders[0]).replica("n1")
    let other = try DevelopmentCertificates(in: folders[1]).replica("n1")
    let server = try await PostgresServer.start(for: MemorySource.sample()) {
      $0.policy = AccessPolicy(anonymousRole: nil, requiresReplicaCertificate: false)
      $0.security = .tls(own)
    }
    let target = "host=127.0.0.1 port=\(server.address.port) user=root password=other dbname=aion"
    func complaint(_ authority: String) async throws -> String {
      await self.complaint(
        of: try reader("\(target) sslmode=verify-full sslrootcert=\(authority)"))
    }
    let right = try await complaint(own.authority)
    #expect(right.contains("this is an aiond"), "\(right)")
    let wrong = try await complaint(other.authority)
    #expect(wrong.contains("the other side's certificate"), "\(wrong)")
    await server.close()
  }
}
