import AionCluster
import AionLog
import AionModel
import AionRPC
import AionRaft
import AionServer
import Foundation
import ServerSupport
import Testing

@Suite("A member that has lost its directory", .serialized, .timeLimit(.minutes(5)))
final class LostFounderTests {
  private let members: LoopbackMembers
  private let founders: [FoundingMember]
  private let numbers = Keyspace<Int>("n/")

  init() throws {
    members = try LoopbackMembers()
    founders = zip(members.names, try members.addresses()).map(FoundingMember.init)
  }

  deinit { members.remove() }

  private func start(
    _ place: Int, _ lines: CountedLines = CountedLines(with: ""),
    _ change: (inout ServerConfiguration) -> Void = { _ in }
  ) async throws -> MemberServer {
    let own = founders[place]
    return try await members.start(
      own.name, at: own.address, .founding(founders), logger: lines.logger, change)
  }

  /// A cluster that has stored one key on all members.
  private func found(
    _ change: (inout ServerConfiguration) -> Void = { _ in }
  ) async throws -> [MemberServer] {
    var servers: [MemberServer] = []
    for place in founders.indices {
      servers.append(try await start(place, .init(with: ""), change))
    }
    for server in servers { try await server.untilReady() }
    try await servers[0].client.put(7, at: "kept", in: numbers)
    for server in servers { try await server.untilReady() }
    return servers
  }

  private func directory(_ place: Int) -> String { "\(members.folder)/\(founders[place].name)" }

  private func wipe(_ place: Int) throws {
    try FileManager.default.removeItem(atPath: directory(place))
  }

  private func expectHealed(_ server: MemberServer, as replica: ReplicaID) async throws {
    try await server.untilReady()
    try await keepLooking(for: "member \(replica) to vote") {
      server.member.status().membership.voters.contains(replica)
    }
    #expect(server.member.identity.replica == replica)
    #expect(server.member.status().membership.members.count == 3)
    #expect(try server.member.snapshot().get("kept", from: numbers) == 7)
  }

  private func fault(of start: () async throws -> MemberServer) async -> ServerFault? {
    await #expect(throws: ServerFault.self) {
      let server = try await start()
      do { try await server.untilFailed() } catch {
        await server.close()
        throw error
      }
    }
  }

  @Test("Each of three rejoins in turn, and the first one twice")
  func inTurn() async throws {
    var servers = try await found()
    for (place, replica) in zip([0, 1, 2, 0], [4, 5, 6, 7] as [ReplicaID]) {
      await servers[place].close()
      try wipe(place)
      servers[place] = try await start(place)
      try await expectHealed(servers[place], as: replica)
      for server in servers { try await server.untilReady() }
    }
    await members.close(servers)
  }

  @Test("It rejoins if it starts before the others, also in two runs", arguments: [false, true])
  func first(isRestarted: Bool) async throws {
    await members.close(try await found())
    try wipe(0)
    if isRestarted { try await start(0).close() }
    let servers = [try await start(0), try await start(1), try await start(2)]
    try await expectHealed(servers[0], as: 4)
    try await servers[0].client.put(1, at: "new", in: numbers)
    await members.close(servers)
  }

  @Test("Backups beside it forbid only a bootstrap")
  func backups() async throws {
    let folder = members.folder + "/backups"
    let servers = try await found()
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
    try await servers[0].member.backup(to: folder + "/old.backup")
    await members.close(servers)
    try wipe(0)
    let alone = await fault {
      try await start(0) {
        $0.storage.backups = BackupSchedule(folder: folder)
        $0.joinTimeout = .zero
      }
    }
    #expect(alone?.description.contains("aiond restore \(folder)") == true)
    let others = [try await start(1), try await start(2)]
    let again = try await start(0) { $0.storage.backups = BackupSchedule(folder: folder) }
    try await expectHealed(again, as: 4)
    await members.close(others + [again])
  }

  @Test("Two of three wait for a restore, say so, and start no cluster")
  func majority() async throws {
    await members.close(try await found())
    let lines = [1, 2].map { _ in CountedLines(with: "restore the cluster") }
    var servers = [try await start(0)]
    for place in [1, 2] {
      try wipe(place)
      servers.append(try await start(place, lines[place - 1]) { $0.joinTimeout = .zero })
    }
    try await keepLooking(for: "the advice") { lines.allSatisfy { $0.count > 0 } }
    #expect(servers[0].member.status().membership.voters == [1, 2, 3])
    #expect(try servers[0].member.snapshot().get("kept", from: numbers) == 7)
    await members.close(servers)
  }

  @Test("It rejoins a restored cluster, which has another id than its list")
  func restored() async throws {
    let backup = members.folder + "/backup"
    var servers = try await found()
    try await servers[0].member.backup(to: backup)
    await members.close(servers)
    for place in founders.indices { try wipe(place) }
    servers = [try await members.start("a", at: founders[0].address) { $0.restore = backup }]
    #expect(await fault { try await start(1) }?.description.contains("has no member b") == true)
    for own in founders[1...] {
      servers.append(try await members.join(own.name, at: own.address, servers))
    }
    await members.close(servers)
    try wipe(2)
    servers = [try await start(2), try await start(0), try await start(1)]
    try await expectHealed(servers[0], as: 4)
    await members.close(servers)
  }

  @Test("It finds members that have replaced the other initial ones at new addresses")
  func strangers() async throws {
    var servers = try await found()
    let plane = servers.client
    for (name, address) in zip(["d", "e"] as [NodeID], try members.addresses()) {
      servers.append(try await members.join(name, at: address, servers))
      try await servers.remove(at: 1).leave(group: plane)
    }
    await plane.close()
    await servers[0].close()
    try wipe(0)
    servers[0] = try await start(0)
    try await expectHealed(servers[0], as: 6)
    await members.close(servers)
  }

  @Test("It does not raise the feature level of the cluster that it rejoins")
  func level() async throws {
    var old = DurableConfiguration(nodeID: "a")
    old.maximumFeatureLevel = 7
    try await withDurableControlPlane(at: directory(0), configuration: old) { [numbers] in
      _ = try await $0.put(7, at: "kept", in: numbers)
    }
    var servers = [try await members.start("a", at: founders[0].address)]
    for own in founders[1...] {
      servers.append(try await members.join(own.name, at: own.address, servers))
    }
    await servers[2].close()
    try wipe(2)
    servers[2] = try await start(2)
    try await expectHealed(servers[2], as: 4)
    try await keepLooking(for: "its election") {
      _ = try? await servers[2].client.manage(.transferLeadership(to: 4))
      return servers[2].member.status().role == .leader
    }
    for number in 0..<200 { try await servers[2].client.put(number, at: "more", in: numbers) }
    #expect(servers[2].member.snapshot().featureLevel == 7)
    await members.close(servers)
  }

  @Test("A member that was removed is not added by its list of initial members")
  func removed() async throws {
    let servers = try await found()
    let plane = Array(servers[1...]).client
    try await servers[0].leave(group: plane)
    try wipe(0)
    let fault = await fault { try await start(0) }
    #expect(fault?.exitCode == 75)
    #expect(fault?.description.contains("aiond join") == true)
    await plane.close()
    await members.close(servers)
  }

  @Test("A twin of a running member fails, and leaves only a note of that")
  func twin() async throws {
    let servers = try await found { $0.electionTicks = 50 }
    _ = try await servers.leader()
    let elsewhere = try members.addresses()[0]
    let fault = await fault {
      try await start(2) {
        $0.directory += "-twin"
        $0.advertise = $0.listen
        $0.listen = elsewhere
      }
    }
    #expect(fault?.description.contains("still answers") == true)
    let files = try FileManager.default.contentsOfDirectory(atPath: directory(2) + "-twin")
    #expect(files == ["stopped"])
    #expect(servers[0].member.status().membership.voters == [1, 2, 3])
    await members.close(servers)
  }

  @Test("With mustExist it is refused, also after a bootstrap by mistake")
  func mustExist() async throws {
    await members.close(try await found())
    try wipe(0)
    #expect(await fault { try await start(0) { $0.storage.mustExist = true } }?.exitCode == 78)
    try await start(0).close()
    let others = [try await start(1), try await start(2)]
    #expect(await fault { try await start(0) { $0.storage.mustExist = true } }?.exitCode == 76)
    await members.close(others)
  }

  @Test(
    "It rejoins after a kill in the middle of clearing its unconfirmed directory",
    arguments: [
      ["reach", "mark-"], ["reach", "mark-", "log/"], ["reach", "mark-", "log/", "identity"],
    ])
  func killed(afterRemoving stems: [String]) async throws {
    await members.close(try await found())
    try wipe(0)
    try await start(0).close()
    for name in try FileManager.default.subpathsOfDirectory(atPath: directory(0))
    where stems.contains(where: name.hasPrefix) {
      try FileManager.default.removeItem(atPath: "\(directory(0))/\(name)")
    }
    let servers = [try await start(1), try await start(2), try await start(0)]
    try await expectHealed(servers[2], as: 4)
    await members.close(servers)
  }
}
