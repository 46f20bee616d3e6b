import AionModel
import AionRPC
import TestSupport
import Testing

@Suite("aionctl streams shows the counters of each member", .timeLimit(.minutes(5)))
struct AionCtlStreamsTests {
  private static let followers = ServiceStatus.Streams(
    started: 12, succeeded: 3, failed: 1, reconnects: 2, bytes: 2_048, statusUpdates: 40)
  private static let standbys = ServiceStatus.Streams(started: 2, succeeded: 2, bytes: 5)

  /// What is printed for a group of three, of which the third one is not there.
  private func streams(
    _ arguments: String..., claim: (SharedPlane) -> Void
  ) async throws -> Program {
    let shared = SharedPlane()
    var endpoints: [Endpoint] = []
    for replica in [1, 2, 3] as [ReplicaID] { endpoints.append(try await shared.serve(replica)) }
    claim(shared)
    await endpoints.removeLast().close()
    let told = try await Program.aionctl(
      ["streams", "-s", "\(endpoints[1].address)", "--timeout", "60"] + arguments)
    for endpoint in endpoints { await endpoint.close() }
    #expect(told.exitCode == 0, "\(told)")
    return told
  }

  private func claimAll(_ shared: SharedPlane) {
    shared.claim(1) { status in
      status.followers = Self.followers
      status.postgres = .init(streams: Self.standbys)
    }
    shared.claim(2) { $0.followers = ServiceStatus.Streams() }
  }

  @Test("A line for each kind of receiver, of every member that answers")
  func table() async throws {
    let told = try await streams(claim: claimAll)
    let lines = told.output.split(separator: "\n").map { line in
      line.split(separator: " ").joined(separator: " ")
    }
    #expect(
      lines == [
        "MEMBER TO STARTED SUCCEEDED FAILED RECONNECTS BYTES UPDATES",
        "node-1 clients 12 3 1 2 2 KiB 40", "node-1 standbys 2 2 0 0 5 B 0",
        "node-2 clients 0 0 0 0 0 B 0",
      ])
  }

  @Test("JSON has bytes as numbers")
  func json() async throws {
    let told = try await streams("-o", "json", claim: claimAll)
    let first = """
      [{"bytes":2048,"failed":1,"member":"node-1","reconnects":2,"started":12,"succeeded":3,\
      "to":"clients","updates":40}
      """
    #expect(told.output.hasPrefix(first), "\(told.output)")
  }

  @Test("Where nobody streams over PostgreSQL's protocol, there are no lines")
  func none() async throws {
    #expect(try await streams("-o", "json") { _ in }.output == "[]\n")
  }
}
