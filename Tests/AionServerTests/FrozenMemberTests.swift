import AionRPC
import ClusterRig
import ServerSupport
import Synchronization
import TestSupport
import Testing

@Suite("A client of a frozen process", .timeLimit(.minutes(5)))
struct FrozenMemberTests {
  @Test(
    "It avoids the member until that shows life, or its connection ends", arguments: [true, false])
  func avoided(resumes: Bool) async throws {
    try await ClusterRig.run(founders: 1) { rig in
      _ = try await rig.leader()
      let (frozen, other) = (rig.addresses[0], Address(host: "other", port: 1))
      var limits = ConnectionLimits()
      limits.keepAlive = .hour
      let connection = try await ClientConnection.open(to: frozen, as: "test", limits: limits)
      defer { connection.close() }
      let now = Mutex(ContinuousClock.now)
      let directory = ReplicaDirectory(
        RemoteConfiguration(addresses: [frozen, other], name: "test")
      ) {
        now.withLock { $0 }
      }
      func nextDuringElection() -> Address? {
        directory.noteLeader(nil, from: other)
        return directory.next
      }
      try rig.pause(1)
      directory.unanswered(frozen, over: connection)
      now.withLock { $0 += .hour }
      #expect(nextDuringElection() == other)
      if resumes { try rig.resume(1) } else { try rig.kill(1) }
      try await keepLooking(for: "the end of the silence") { nextDuringElection() == frozen }
    }
  }
}
