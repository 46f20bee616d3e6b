import AionModel
import AionRPC
import Synchronization
import TestSupport
import Testing

@Suite("aionctl members transfer", .timeLimit(.minutes(5)))
struct AionCtlTransferTests {
  /// The answers of members that know no leader.
  private final class Elections: Sendable {
    let left: Atomic<Int>

    init(_ answers: Int) { left = Atomic(answers) }

    func hide(_ status: inout ServiceStatus) {
      guard left.load(ordering: .relaxed) > 0 else { return }
      left.subtract(1, ordering: .relaxed)
      (status.leader, status.role) = (nil, .follower)
    }
  }

  private func transfer(hidden answers: Int, timeout: Int) async throws -> Program {
    let shared = SharedPlane()
    let endpoints = [try await shared.serve(1), try await shared.serve(2)]
    let elections = Elections(answers)
    for replica in [1, 2] as [ReplicaID] { shared.claim(replica) { elections.hide(&$0) } }
    let ended = try await Program.aionctl(
      ["members", "transfer", "2", "--timeout", "\(timeout)"]
        + endpoints.flatMap { ["-s", "\($0.address)"] })
    for endpoint in endpoints { await endpoint.close() }
    return ended
  }

  @Test("It waits for the new leader")
  func waits() async throws {
    let ended = try await transfer(hidden: 3, timeout: 3_600)
    #expect(ended.exitCode == 0 && ended.errors.isEmpty, "\(ended)")
    let rows = ended.output.split(separator: "\n").dropFirst().map {
      $0.split(separator: " ").map(String.init)
    }
    // MEMBER, NAME, ADDRESS, VOTES, LEADS
    #expect(rows.map { $0[4] } == ["no", "yes"], "\(ended)")
  }

  @Test("If none is elected in time it says so, and still ends with 0")
  func none() async throws {
    var (timeout, ended) = (1, Program?.none)
    // On a busy machine the transfer itself may take longer.
    while ended == nil || ended?.exitCode == 2 {
      ended = try await transfer(hidden: .max, timeout: timeout)
      timeout *= 2
    }
    let told = try #require(ended)
    #expect(told.exitCode == 0 && told.errors.contains("no new one is known yet"), "\(told)")
    #expect(told.output.contains("node-2"), "\(told)")
  }
}
