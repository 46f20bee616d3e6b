import AionModel
import AionPlane
import AionRPC
import Testing

@Suite("Callers of earlier releases", .timeLimit(.minutes(5)))
struct EarlierClientTests {
  private func refusal(of caller: Hello.Caller, knowing level: FeatureLevel) -> String? {
    var hello = Hello(cluster: nil, caller: caller, frameLimit: .mebibytes(1))
    hello.knownLevel = level
    return hello.refusalOfRelease?.description
  }

  @Test("The hello refuses them with the step to take", arguments: 0...9 as ClosedRange<UInt32>)
  func hello(number: UInt32) {
    let level = FeatureLevel(number)
    let peer = PeerIdentity(replica: 2, name: "b", address: "b:1")
    let member = refusal(of: .replica(peer, .messages), knowing: level)
    #expect(member?.contains("Upgrade it to 0.9.0") == (number < 8 ? true : nil))
    let client = refusal(of: .client(name: "c", token: nil), knowing: level)
    #expect((client != nil) == (1...7).contains(number))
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

  @Test("An earlier cache follows additions, expiry and holds, and fetches the state only once")
  func earlierCache() async throws {
    let group = SharedPlane()
    let (old, new) = try await (group.serve(2, clientLevel: .oldestCaller), group.serve(1))
    let (reader, writer) = (RemoteControlPlane(to: old), RemoteControlPlane(to: new))
    let cache = try await CachedControlPlane.start(reader)
    let numbers = Keyspace<Int>("n/")
    try await writer.add(2, to: "sum", in: numbers)
    _ = try? await writer.add(1, to: "sum", in: numbers, atMost: 2)
    _ = try await writer.next(NumberSequence("id"))
    let key = Array("n/short".utf8)
    let index = try await writer.putMetadata(
      key, value: [49], expiry: .unlessRenewed(within: .seconds(9)))
    let renewed = try await writer.propose(.renewMetadata(key, expecting: index)).index
    for since in [index, renewed] {
      group.apply(CommandBatch(.expireMetadata(key, in: .cluster, since: since)))
    }
    try await writer.setMetadataRoom(writer.metadataUsage().used)
    try await writer.whileHolding("job", in: Keyspace("hold/"), ttl: .seconds(3_600)) { _ in
      _ = try? await writer.put(1, at: "more", in: numbers)
    }
    _ = try? await writer.put(1, at: "more", in: numbers)
    try await writer.add(1, to: "sum", in: numbers)
    var sums = cache.observe("sum", in: numbers).makeAsyncIterator()
    while try await sums.next(isolation: nil) != 3 {}
    #expect(try await cache.keys(Keyspace<Int>("")) == ["n/sum"])
    #expect(cache.activity.snapshots == 1)
    cache.close()
    for plane in [reader, writer] { await plane.close() }
    for endpoint in [old, new] { await endpoint.close() }
  }
}
