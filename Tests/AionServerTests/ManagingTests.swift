import AionModel
import AionRPC
import ClusterRig
import ServerSupport
import TestSupport
import Testing

@Suite("Members are managed by clients", .serialized, .timeLimit(.minutes(5)))
struct ManagingTests {
  @Test("A learner that has not caught up is not promoted, nor is who is no member", .processGroup)
  func promotion() async throws {
    try await ClusterRig.run(founders: 1) { rig in
      _ = try await rig.leader()
      let group = RemoteControlPlane(rig.client)
      // Nobody listens there.
      let absent = PeerIdentity(replica: 2, name: "absent", address: "127.0.0.1:1")
      let status = try await group.manage(.add(absent))
      #expect(status.members.map(\.votes) == [true, false])
      let refused = await #expect(throws: ClusterError.self) {
        try await group.manage(.promote(2))
      }
      guard case .membershipRefused(.lagging(2, matched: .zero, _))? = refused else {
        Issue.record("\(String(describing: refused))")
        return
      }
      await #expect(throws: ClusterError.membershipRefused(.notAMember(9))) {
        try await group.manage(.promote(9))
      }
      try await group.manage(.promote(1))
      #expect(try await group.manage(.remove(2)).members.count == 1)
      // One that joins would give the room of its book to those of years ago.
      let connection = try await rig.connect(as: "test")
      #expect(connection.welcome.peers.map(\.replica) == [1], "who was removed is told to nobody")
      await group.close()
    }
  }

  @Test(
    "aionctl shows who is down, takes names, and keeps a live majority unless it is forced",
    .processGroup)
  func removal() async throws {
    try await ClusterRig.run(founders: 3) { rig in
      func run(_ words: String...) async throws -> Ended {
        try await Ended("aionctl", words + rig.clientOptions)
      }
      let leader = try await rig.leader()
      let others = rig.numbers.filter { $0 != leader }
      let (down, live) = ("n\(others[0])", "n\(others[1])")
      try rig.kill(others[0])
      try await keepLooking(for: "\(down) to be shown as down") {
        let lines = try await run("members").output.split(separator: "\n")
        return lines.filter { $0.hasSuffix("down") }.map { $0.contains(down) } == [true]
      }
      let status = try await run("status").output
      #expect(status.contains(try Regex("\(others[0])  \(down) .*not reached")), "\(status)")
      let refused = try await run("members", "remove", live)
      #expect(refused.status == 1 && refused.errors.contains("(\(down)) is down"), "\(refused)")
      let unknown = try await run("members", "remove", "x")
      #expect(unknown.status == 1 && unknown.errors.contains("no member is called"), "\(unknown)")
      _ = try await run("members", "remove", live, "--force")
      try rig.start(others[0])
      try await keepLooking(for: "a group of two") {
        let shown = try await run("members").output
        return shown.contains(down) && !shown.contains(live)
      }
    }
  }

  @Test("Clients connect to a group whose names are longer than a welcome", .processGroup)
  func longNames() async throws {
    try await ClusterRig.run(founders: 1) { rig in
      _ = try await rig.leader()
      let group = RemoteControlPlane(rig.client)
      func peer(_ id: UInt64, _ length: Int) -> PeerIdentity {
        let name = String(repeating: "n", count: length - 2) + "\(id)"
        return PeerIdentity(replica: ReplicaID(id), name: name, address: "127.0.0.\(id):1")
      }
      await #expect(throws: ClusterError.self) { try await group.manage(.add(peer(10, 5_000))) }
      for id in 10..<30 as Range<UInt64> { try await group.manage(.add(peer(id, 255))) }
      #expect(try await rig.connect(as: "test").welcome.peers.count < 21)
      await group.close()
    }
  }

  @Test("Whichever member is asked, the leadership goes to the voter with the longest log")
  func transfer() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let servers = try await members.found()
    for server in servers {
      _ = try await servers.leader()
      // A client that knows this member only.
      let group = [server].client
      try await keepLooking(for: "another leader") {
        do throws(ClusterError) {
          try await group.manage(.transferLeadership(to: nil))
          return true
        } catch {
          // On a busy machine the next leader may not be elected, or not answer, in time.
          switch error {
          case .busy, .outcomeUnknown: return false
          default: throw error
          }
        }
      }
      await group.close()
    }
    await members.close(servers)
  }
}
