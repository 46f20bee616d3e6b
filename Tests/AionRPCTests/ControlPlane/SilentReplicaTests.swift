import AionCatalog
import AionModel
import AionRPC
import Synchronization
import Testing

@Suite("A member that hangs", .timeLimit(.minutes(5)))
struct SilentReplicaTests {
  @Test("Another member is asked before it again, even if that one names it as the leader")
  func othersBelieveInIt() async throws {
    let asked = Mutex<[Int]>([])
    let silent = try await Endpoint.start(
      for: TestHost(1) { _, _, _ in
        asked.withLock { $0.append(1) }
        await untilCancelled()
        return .answer([])
      })
    let address = "\(silent.address)"
    let believer = TestHost(2)
    // On its event loop, so that it answers in time on a busy machine, too.
    believer.begins = { _, _, answer in
      let count = asked.withLock { asked in
        asked.append(2)
        return asked.count { $0 == 2 }
      }
      // No other member has been elected yet.
      if count > 3, let found = try? ClusterState().snapshot.answer(to: .databases) {
        answer { .answer(OperationAnswer.read(found).encoded()) }
      } else {
        let refusal = ClusterError.notLeader(leader: nil, address: address)
        answer { .answer(OperationAnswer.refused(refusal).encoded()) }
      }
      return true
    }
    let other = try await Endpoint.start(for: believer)
    var configuration = RemoteConfiguration(
      addresses: [silent.address, other.address], name: "test", seed: 1)
    configuration.attemptTimeout = .seconds(1)
    configuration.timeout = .seconds(60)
    // The client's clock stands still. ReplicaDirectoryTests checks how long a silent member is
    // avoided.
    let plane = RemoteControlPlane(configuration) { [start = ContinuousClock.now] in start }
    #expect(try await plane.databases().isEmpty)
    asked.withLock { #expect($0 == [1, 2, 2, 2, 2]) }
    await plane.close()
    for endpoint in [silent, other] { await endpoint.close() }
  }

  @Test("A client behind a load balancer connects again, which may reach another member")
  func loadBalancer() async throws {
    let host = TestHost(1) { _, _, _ in
      await untilCancelled()
      return .answer([])
    }
    let balancer = try await Endpoint.start(for: host)
    let found = OperationAnswer.read(try ClusterState().snapshot.answer(to: .databases))
    host.begins = { [meters = balancer.meters] _, _, answer in
      let isFirstConnection = meters.acceptedConnections.value == 1
      if !isFirstConnection { answer { .answer(found.encoded()) } }
      return !isFirstConnection
    }
    let plane = RemoteControlPlane(to: balancer) {
      ($0.attemptTimeout, $0.isRelayed) = (.milliseconds(50), true)
    }
    #expect(try await plane.databases().isEmpty)
    await plane.close()
    await balancer.close()
  }
}
