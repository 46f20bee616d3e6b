import AionCluster
import AionRPC
import AionServer
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("A wiped member whose settings name no member with data", .timeLimit(.minutes(5)))
struct SecondClusterTests {
  private let members: LoopbackMembers
  private let addresses: [Address]
  private let numbers = Keyspace<Int>("n/")

  init() throws {
    members = try LoopbackMembers()
    addresses = try members.addresses()
  }

  /// Grows a cluster from `a`, closes `a`, and wipes it.
  private func growAndWipe(from beginning: ServerBeginning = .alone) async throws -> [MemberServer]
  {
    let first = try await members.start("a", at: addresses[0], beginning)
    try await first.client.put(1, at: "old", in: numbers)
    var others: [MemberServer] = []
    for (name, address) in zip(members.names, addresses).dropFirst() {
      others.append(try await members.join(name, at: address, [first]))
    }
    for other in others {
      #expect(try await first.client.status(at: other.address).accessWarnings == [])
    }
    let warnings = try await first.client.status(at: addresses[0]).accessWarnings
    #expect(warnings.contains { $0.contains("name no other member") })
    await first.close()
    try FileManager.default.removeItem(atPath: members.folder + "/a")
    return others
  }

  /// Starts `a` while the others are down, and then starts those again.
  private func startUncalled(
    _ change: (inout ServerConfiguration) -> Void = { _ in },
    meanwhile: (MemberServer) async throws -> Void = { _ in }
  ) async throws -> (wiped: MemberServer, others: [MemberServer]) {
    await members.close(try await growAndWipe())
    let wiped = try await members.start("a", at: addresses[0], .alone, change)
    try await wiped.untilReady()
    try await meanwhile(wiped)
    var others: [MemberServer] = []
    for (name, address) in zip(members.names, addresses).dropFirst() {
      others.append(try await members.start(name, at: address, .joining([addresses[0]])))
    }
    return (wiped, others)
  }

  private func untilRejoined(_ server: MemberServer) async throws {
    try await keepLooking(for: "a new identity") { server.member.identity.replica == 4 }
    try await server.untilReady()
    #expect(server.member.status().membership.voters.contains(4))
    #expect(try await server.client.get("old", from: numbers) == 1)
  }

  @Test("It hears its cluster before it serves, and rejoins", arguments: [false, true])
  func listening(hasList: Bool) async throws {
    defer { members.remove() }
    let beginning: ServerBeginning =
      hasList ? .founding([FoundingMember(name: "a", address: addresses[0])]) : .alone
    let others = try await growAndWipe(from: beginning)
    let wiped = try await members.start("a", at: addresses[0], beginning) {
      // A busy machine may delay the calls.
      $0.limits.redialPauses = .milliseconds(50) ... .seconds(4)
    }
    #expect(wiped.member.identity.replica == 4)
    try await untilRejoined(wiped)
    await members.close([wiped] + others)
  }

  @Test("It gives up an unwritten cluster at a call in its first minute")
  func calledLater() async throws {
    defer { members.remove() }
    let (wiped, others) = try await startUncalled()
    try await untilRejoined(wiped)
    #expect(SetAside.folders(in: members.folder + "/a") == [])
    await members.close([wiped] + others)
  }

  @Test(
    "After a write it stops, and keeps its directory, also at a restart", arguments: [false, true])
  func written(isDeleted: Bool) async throws {
    defer { members.remove() }
    let (wiped, others) = try await startUncalled(meanwhile: { server in
      try await server.client.put(2, at: "new", in: numbers)
      if isDeleted { try await server.client.delete("new", from: numbers) }
    })
    let fault = await #expect(throws: ServerFault.self) { try await wiped.untilFailed() }
    #expect(fault?.description.contains("aiond join --set-aside") == true)
    await wiped.close()
    let again = await #expect(throws: ServerFault.self) {
      try await members.start("a", at: addresses[0])
    }
    #expect(again?.description == fault?.description)
    await members.close(others)
    try FileManager.default.removeItem(atPath: members.folder + "/a/stopped")
    let kept = try await members.start("a", at: addresses[0])
    #expect(try await kept.client.get("new", from: numbers) == (isDeleted ? nil : 2))
    await kept.close()
  }

  @Test("A cluster that was asked for only warns")
  func asked() async throws {
    defer { members.remove() }
    let (new, others) = try await startUncalled({ $0.isNewCluster = true })
    try await keepLooking(for: "the warning") {
      try await new.client.status().accessWarnings.contains { $0.contains("another cluster") }
    }
    #expect(try await new.client.get("old", from: numbers) == nil)
    await members.close([new] + others)
  }

  @Test("A process with another name at that address serves its own cluster")
  func otherName() async throws {
    defer { members.remove() }
    let others = try await growAndWipe()
    let stranger = try await members.start("z", at: addresses[0])
    try await stranger.client.put(2, at: "new", in: numbers)
    #expect(try await stranger.client.keys(numbers) == ["new"])
    await members.close([stranger] + others)
  }

  @Test("While it listens, a client that gives up at a hang-up waits for it")
  func earlyClient() async throws {
    defer { members.remove() }
    async let server = members.start("a", at: addresses[0], .alone) {
      $0.limits.redialPauses = .seconds(1) ... .seconds(3)
    }
    let told = try await Program.run(
      "aionctl", ["metadata", "put", "a", "1", "-s", "\(addresses[0])", "--timeout", "120"])
    #expect(told.exitCode == 0)
    try await server.close()
  }

  @Test("A rejected twin remembers that, until it is told to join")
  func twin() async throws {
    defer { members.remove() }
    let servers = try await members.found()
    for server in servers { try await server.untilReady() }
    var configuration = ServerConfiguration(
      directory: members.folder + "/twin", name: "c", listen: Address(host: "127.0.0.1", port: 0),
      beginning: .joining([servers[0].address]))
    configuration.advertise = servers[2].address
    configuration.joinTimeout = .hour
    func exitCode() async -> Int32? {
      await #expect(throws: ServerFault.self) { try await MemberServer.start(configuration) }?
        .exitCode
    }
    #expect(await exitCode() == 75)
    await servers[2].close()
    #expect(await exitCode() == 78)
    _ = try await Preparation(configuration, setAside: nil, logger: .init(label: "test")).join(
      at: [])
    #expect(StopNote(in: configuration.directory).reason == nil)
    await members.close(servers)
  }
}
