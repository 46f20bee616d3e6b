import AionCatalog
import AionModel
import AionRPC
import Testing

@Suite("Callers from before the floor", .timeLimit(.minutes(5)))
struct EarlierClientTests {
  private func refusal(of caller: Hello.Caller, knowing level: FeatureLevel) -> String? {
    var hello = Hello(cluster: nil, caller: caller, frameLimit: .mebibytes(1))
    hello.knownLevel = level
    return hello.refusalOfRelease?.description
  }

  @Test("The hello refuses them with the step to take", arguments: 0...7 as ClosedRange<UInt32>)
  func hello(number: UInt32) {
    let level = FeatureLevel(number)
    let peer = PeerIdentity(replica: 2, name: "b", address: "b:1")
    let member = refusal(of: .replica(peer, .messages), knowing: level)
    #expect(member?.contains("Upgrade it to 0.7.0") == (number < 6 ? true : nil))
    let client = refusal(of: .client(name: "c", token: nil), knowing: level)
    #expect((client != nil) == (1...5).contains(number))
  }

  @Test("A client that names no level can write and read, and gets neither state nor changes")
  func withoutLevel() async throws {
    let endpoint = try await SharedPlane().serve(1, clientLevel: .first)
    let plane = RemoteControlPlane(to: endpoint)
    try await plane.putMetadata([1], value: [2])
    #expect(try await plane.metadata([1])?.value == [2])
    let state = await #expect(throws: ClusterError.self) { try await plane.snapshot() }
    #expect(state?.message.contains("known_level") == true)
    let changes = await #expect(throws: ClusterError.self) { try await plane.changePage(from: 1) }
    #expect(changes == state)
    await plane.close()
    await endpoint.close()
  }
}
