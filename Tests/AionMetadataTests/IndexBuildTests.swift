import AionInspection
import AionServer
import Foundation
import ServerSupport
import Synchronization
import TestSupport
import Testing

@Suite("An index that cannot be built", .serialized, .timeLimit(.minutes(5)))
struct IndexBuildTests {
  struct User: Codable { var city: String }

  private static let users = Keyspace<User>("user/")
  private let byCity = Self.users.index(Field("city", \.city))

  /// More than one step of a build takes.
  private func fill(_ plane: any CommandProposer) async throws {
    try await plane.atomically { edit in
      for key in 1_000..<3_010 { try edit.put(User(city: "Oslo"), at: key, in: Self.users) }
    }
  }

  private func putOld(at key: String, on plane: any CommandProposer) async throws {
    try await plane.put(["name": "x"], at: key, in: Keyspace("user/"))
  }

  private func refusal(of plane: any CommandProposer) async -> ClusterError? {
    await #expect(throws: ClusterError.self) { try await plane.createIndex(byCity) }
  }

  @Test("It names all keys to fix, and writes nothing", arguments: [PlaneKind.embedded, .remote])
  func unfit(kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await fill(tested.plane)
      for key in ["0a", "0b"] { try await putOld(at: key, on: tested.plane) }
      let before = try await tested.state.applied
      #expect(await refusal(of: tested.plane)?.message.contains(#""user/0a", "user/0b""#) == true)
      #expect(try await tested.state.applied == before)
    }
  }

  @Test("It says how much it needs, and leaves the quota to the other writers")
  func tooLarge() async throws {
    let plane = InMemoryControlPlane()
    try await fill(plane)
    let used = plane.snapshot().metadataLength
    try await plane.setMetadataRoom(ByteCount(used.bytes + 2_005 * 141))
    #expect(await refusal(of: plane)?.message.contains("for 2010 rows") == true)
    #expect(plane.snapshot().metadataLength == used)
  }

  @Test("A value that spoils the build after the check leaves no index behind", arguments: [8, 9])
  func spoiled(level: UInt32) async throws {
    try await withStore(at: level) { store in
      try await fill(store)
      let spoiling = Interposed(base: store) { batch in
        guard case .buildIndex? = batch.commands.first, store.snapshot().indexEntries.count > 0
        else { return }
        try await putOld(at: "0", on: store)
      }
      #expect(await refusal(of: spoiling)?.sqlState == "ZA148")
      #expect(store.snapshot().indexRecords.isEmpty)
      #expect(store.snapshot().featureLevel == FeatureLevel(level))
      try await putOld(at: "9", on: store)
    }
  }

  @Test("It removes what an earlier build has left, unless another program finishes that first")
  func leftOver() async throws {
    let plane = InMemoryControlPlane()
    let index = try IndexDefinition(prefix: Array("user/".utf8), by: "city")
    try await fill(plane)
    for isFinished in [false, true] {
      try await putOld(at: "0", on: plane)
      _ = try await plane.propose(.buildIndex(index))
      let racing = Interposed(base: plane) { _ in
        guard isFinished else { return }
        try await plane.delete("0", from: Self.users)
        try await plane.createIndex(byCity)
      }
      #expect(await refusal(of: racing)?.sqlState == "ZA148")
      #expect(plane.snapshot().indexRecords.count == (isFinished ? 1 : 0))
    }
  }

  @Test(
    "Below level 9, a time in another form is rejected before the log", arguments: [false, true])
  func beforeTheLog(isMember: Bool) async throws {
    func check(_ plane: any CommandProposer) async throws {
      let json = Array(#"{"state":"new","runAt":"2020-01-31T12:00:00+0000"}"#.utf8)
      let before = try await plane.snapshot()
      try #require(before.featureLevel == 8)
      let refusal = await #expect(throws: ClusterError.self) {
        try await plane.putMetadata(Array("job2/new".utf8), value: json)
      }
      #expect(refusal?.message.contains("RFC 3339") == true)
      #expect(try await plane.deleteMetadata(Array("job2/offset".utf8)))
    }
    let members = try LoopbackMembers()
    defer { members.remove() }
    let (fixture, folder) = (Checkout.file("fixtures/releases/0.9.0"), members.folder + "/a")
    try FileManager.default.copyItem(atPath: fixture.path + "/member", toPath: folder)
    guard isMember else {
      var configuration = DurableConfiguration()
      configuration.nodeID = "a"
      return try await withDurableControlPlane(at: folder, configuration: configuration) { store in
        try await check(store)
        let warning = await store.events().first { $0.message == "an index has misplaced rows" }
        #expect(warning?.fields["reason"]?.contains(#""job2/unix", "job2/offset""#) == true)
      }
    }
    let server = try await members.start("a", at: Address(host: "127.0.0.1", port: 0))
    try await server.untilReady()
    try await check(server.client)
    await server.close()
  }

  private func withStore(
    at level: UInt32, _ body: (DurableControlPlane) async throws -> Void
  )
    async throws
  {
    var configuration = DurableConfiguration()
    configuration.maximumFeatureLevel = FeatureLevel(level)
    try await withScratchFolder { folder in
      try await withDurableControlPlane(at: folder + "/a", configuration: configuration, body)
    }
  }
}

/// A control plane that lets a rival act before each of its writes.
struct Interposed: CommandProposer {
  let base: any CommandProposer
  let rival: @Sendable (CommandBatch) async throws -> Void

  var wrappedPlane: (any CommandProposer)? { base }
  var now: WallTime { base.now }

  func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    do { try await rival(batch) } catch { Issue.record(error) }
    return try await base.propose(batch)
  }

  func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    try await base.read(body)
  }

  func snapshot() async throws(ClusterError) -> ClusterSnapshot { try await base.snapshot() }
}
