import AionModel
import AionRPC
import Foundation
import Synchronization
import TestSupport
import Testing

@Suite("aionctl status says what is wrong with a group", .timeLimit(.minutes(5)))
struct AionCtlStatusTests {
  private struct Row: Decodable {
    var address: String?
    var problem: String?
  }

  /// The problems in the JSON output for a group of three, and the exit code with --check.
  private func status(
    stopped: Set<ReplicaID> = [],
    _ prepare: (SharedPlane) -> Void = { _ in }
  ) async throws -> (problems: [String?], exitCode: Int32) {
    let (problems, exitCode, _) = try await outputs(stopped: stopped, prepare)
    return (problems, exitCode)
  }

  /// The same, with the output as a table.
  private func outputs(
    stopped: Set<ReplicaID> = [], _ prepare: (SharedPlane) -> Void
  ) async throws -> (problems: [String?], exitCode: Int32, table: String) {
    let shared = SharedPlane()
    var endpoints: [ReplicaID: Endpoint] = [:]
    for replica in [1, 2, 3] as [ReplicaID] { endpoints[replica] = try await shared.serve(replica) }
    prepare(shared)
    let addresses = endpoints.sorted { $0.key < $1.key }.map { "\($0.value.address)" }
    for replica in stopped { await endpoints.removeValue(forKey: replica)?.close() }
    let servers = addresses.flatMap { ["-s", $0] }
    let told = try await Program.aionctl(
      ["status", "--check", "-o", "json", "--timeout", "60"] + servers)
    let plain = try await Program.aionctl(["status", "--timeout", "60"] + servers)
    #expect(plain.exitCode == 0, "scripts of earlier releases go on")
    for endpoint in endpoints.values { await endpoint.close() }
    let rows = try JSONDecoder().decode([Row].self, from: Data(told.output.utf8))
    #expect(rows.map(\.address) == addresses, "each object is a server")
    return (rows.map(\.problem), told.exitCode, plain.output)
  }

  @Test("Nothing is wrong: no problem, and 0")
  func well() async throws {
    let (problems, exitCode) = try await status()
    #expect(problems == [nil, nil, nil] && exitCode == 0)
  }

  @Test("A server that is not reached is a problem; the group goes on")
  func unreachable() async throws {
    let (problems, exitCode) = try await status(stopped: [3])
    #expect(problems[0] == nil && problems[1] == nil && exitCode == 3)
    #expect(problems[2]?.hasPrefix("not reached: ") == true, "\(problems)")
  }

  @Test("Without a leader each server says so, and who is missing")
  func leaderless() async throws {
    let (problems, exitCode) = try await status(stopped: [2, 3]) { $0.lead(nil) }
    #expect(exitCode == 4)
    let problem = problems[0] ?? ""
    #expect(problem.hasPrefix("there is no leader: 2 of 3 voters are needed, and node-2 (127."))
    #expect(problem.contains("node-3") && problem.hasSuffix("do not answer"), "\(problem)")
    let undecided = try await status { $0.lead(nil) }
    #expect(undecided.exitCode == 4)
    #expect(undecided.problems[2]?.contains("can they reach each other?") == true)
  }

  @Test("A new cluster that lacks an initial member is told to start it")
  func missingFounder() async throws {
    let (problems, _) = try await status(stopped: [3]) { shared in
      shared.lead(nil)
      shared.claim(2) { $0.problem = ServiceStatus.foundingWords }
    }
    #expect(problems[0]?.contains("initial members once, so start node-3") == true, "\(problems)")
  }

  @Test("A leader that others still name, and that does not lead any more, is none")
  func formerLeader() async throws {
    let (problems, exitCode) = try await status { shared in
      shared.lead(nil)
      shared.claim(2) { ($0.leader, $0.problem) = (1, "it recovers") }
    }
    #expect(exitCode == 4 && problems[1] == "it recovers")
    #expect(problems[0]?.hasPrefix("there is no leader") == true, "\(problems)")
  }

  @Test("A former leader that hangs does not leave the group without its new one")
  func stalledLeader() async throws {
    let (problems, exitCode) = try await status { shared in
      shared.lead(2)
      for replica in [2, 3] as [ReplicaID] { shared.claim(replica) { $0.term = 2 } }
      shared.claim(1) { status in
        (status.role, status.leader, status.term) = (.leader, 1, 1)
        status.problem = "its disk hangs"
      }
    }
    #expect(problems == ["its disk hangs", nil, nil] && exitCode == 3)
  }

  @Test("A member that was removed, one that recovers, and one of another cluster")
  func strangers() async throws {
    let (removed, exitCode) = try await status { $0.remove(3) }
    #expect(removed == [nil, nil, "it was removed from its group; stop it"])
    #expect(exitCode == 3)
    let recovering = try await status { $0.claim(2) { $0.problem = "it recovers" } }
    #expect(recovering.problems == [nil, "it recovers", nil] && recovering.exitCode == 3)
    let foreign = try await status { $0.claim(2) { $0.cluster = 9 } }
    #expect(foreign.problems[1]?.contains("the others to \(ClusterID(7))") == true)
    #expect(foreign.problems[0] == nil && foreign.exitCode == 3)
  }

  @Test("One that is reached at two addresses is shown once; two that are the same member, both")
  func twins() async throws {
    let shared = SharedPlane()
    let endpoints = try await [shared.serve(1), shared.serve(2)]
    func rows() async throws -> [Row] {
      let told = try await Program.aionctl(
        ["status", "-o", "json", "--timeout", "60"] + endpoints.flatMap { ["-s", "\($0.address)"] })
      return try JSONDecoder().decode([Row].self, from: Data(told.output.utf8))
    }
    let member = PeerIdentity(replica: 1, name: "node-1", address: "127.0.0.1:1")
    shared.claim(2) { $0.replica = member }
    #expect(try await rows().map(\.problem) == [nil])
    shared.claim(2) { ($0.replica, $0.replica.address) = (member, "127.0.0.1:2") }
    #expect(
      try await rows().map(\.problem) == [
        "member 1 runs at \(endpoints[1].address) too; stop one of the two",
        "member 1 runs at \(endpoints[0].address) too; stop one of the two",
      ])
    for endpoint in endpoints { await endpoint.close() }
  }

  @Test("One that lags is a problem when it makes no progress")
  func lagging() async throws {
    let (problems, exitCode) = try await status { shared in
      shared.claim(1) { ($0.committed, $0.applied) = (100, 100) }
      shared.claim(2) { ($0.committed, $0.applied) = (100, 90) }
      // It has applied more each time that it is asked.
      let applied = Counter()
      shared.claim(3) { ($0.committed, $0.applied) = (100, LogIndex(applied.next())) }
    }
    #expect(problems == [nil, "it lags by 10 entries, and makes no progress", nil])
    #expect(exitCode == 3)
  }

  @Test("A leader that takes no writes leaves the group without any")
  func fullDisk() async throws {
    let (problems, exitCode) = try await status { $0.claim(1) { $0.problem = "its disk is full" } }
    #expect(problems == ["its disk is full", nil, nil] && exitCode == 4)
  }

  @Test("A drain that cannot finish is a problem, with the reason; one that goes on is none")
  func drains() async throws {
    let moving = ServiceStatus.Drain(node: "a", replicasLeft: 3)
    let blocked = ServiceStatus.Drain(node: "b", replicasLeft: 2, obstacle: "add a live node")
    let halted = try await outputs { $0.claim(1) { $0.drains = [moving, blocked] } }
    #expect(halted.table.contains("  it does not get empty: add a live node"), "\(halted)")
    #expect(halted.exitCode == 3)
    let patient = try await outputs { $0.claim(1) { $0.drains = [moving] } }
    #expect(!patient.table.contains("draining") && patient.exitCode == 0, "\(patient)")
  }

  @Test("A drain without maintenance is shown, and no problem: the engine may move the replicas")
  func manualDrain() async throws {
    var drain = ServiceStatus.Drain(node: "a", replicasLeft: 3, obstacle: "maintenance is off")
    drain.isManual = true
    let manual = drain
    let shown = try await outputs { $0.claim(1) { $0.drains = [manual] } }
    #expect(shown.table.contains("  maintenance is off") && shown.exitCode == 0, "\(shown)")
  }

  @Test("A member whose address is not known is a problem, and has a line in the table only")
  func lostMember() async throws {
    let lost = ServiceStatus.Member(
      peer: PeerIdentity(replica: 4, name: "", address: ""), votes: false)
    let shown = try await outputs { $0.claim(1) { $0.members.append(lost) } }
    let advice = "its address is not known; start it again with --join HOST:PORT of another member"
    #expect(shown.table.contains(advice) && shown.exitCode == 3, "\(shown)")
  }

  @Test("members shows how far each is, whoever is asked")
  func members() async throws {
    let shared = SharedPlane()
    let (follower, leader) = (try await shared.serve(2), try await shared.serve(1))
    shared.claim(1) { status in
      for place in status.members.indices { status.members[place].matched = 77 }
    }
    let members = try await Program.aionctl(
      ["members", "-s", "\(follower.address)", "--timeout", "60"])
    #expect(members.output.contains("77"), "\(members)")
    for endpoint in [follower, leader] { await endpoint.close() }
  }
}

/// Counts up with each call.
private final class Counter: Sendable {
  private let last = Mutex<UInt64>(0)

  func next() -> UInt64 {
    last.withLock { last in
      last += 1
      return last
    }
  }
}
