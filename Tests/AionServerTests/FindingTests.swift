import AionCluster
import AionModel
import AionNode
import AionRPC
import AionRaft
import AionServer
import ClusterRig
import Foundation
import Logging
import ServerSupport
import TestSupport
import Testing

@Suite("A group finds itself again", .serialized, .timeLimit(.minutes(5)))
struct FindingTests {
  private func lead(_ servers: [MemberServer], voters: Int = 3) async throws {
    try await keepLooking(for: "a leader that all \(voters) voters know") {
      servers.map { $0.member.status() }
        .allSatisfy { $0.leader != nil && $0.membership.voters.count == voters }
    }
  }

  @Test(
    "After a restart of all from the directories alone, and from copies that are said to be moved")
  func directoriesAlone() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let addresses = try members.addresses()
    let founders = zip(members.names, addresses).map { FoundingMember(name: $0, address: $1) }
    var servers: [MemberServer] = []
    for founder in founders {
      servers.append(
        try await members.start(founder.name, at: founder.address, .founding(founders)))
    }
    try await lead(servers)
    _ = try await servers[0].member.confirmRead()
    await members.close(servers)
    servers = []
    for founder in founders {
      servers.append(try await members.start(founder.name, at: founder.address))
    }
    try await lead(servers)
    #expect(servers.allSatisfy { $0.member.status().leader != nil })
    await members.close(servers)
    try members.copyDirectories()
    let warnings = CountedLines(with: "does not vote until it has recovered")
    let copy = try await members.start("a", at: addresses[0], logger: warnings.logger)
    #expect(warnings.count == 1)
    #expect(copy.member.status().storage.recovery?.contains("--moved") == true)
    await copy.close()
    servers = []
    for founder in founders {
      servers.append(
        try await members.start(founder.name, at: founder.address) { $0.isMoved = true })
    }
    try await lead(servers)
    #expect(servers.allSatisfy { $0.member.status().storage.recovery == nil })
    await members.close(servers)
  }

  @Test("Two that join at the same time are two; and all are found after all have moved")
  func joinedAndMoved() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let before = try members.addresses()
    let first = try await members.start("a", at: before[0])
    async let second = members.start("b", at: before[1], .joining([before[0]]))
    async let third = members.start("c", at: before[2], .joining([before[0]]))
    var servers = [first, try await second, try await third]
    try await lead(servers)
    #expect(Set(servers.map(\.member.identity.replica)) == [1, 2, 3])
    await members.close(servers)
    let after = try members.addresses()
    servers = [
      try await members.start("a", at: after[0]),
      try await members.start("b", at: after[1], .joining([after[0]])),
      try await members.start("c", at: after[2], .joining([after[0]])),
    ]
    try await lead(servers)
    #expect(servers.allSatisfy { $0.member.status().leader != nil })
    await members.close(servers)
  }

  @Test("Nobody is told that a member that has just joined has no address")
  func newAddress() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let addresses = try members.addresses()
    let warnings = CountedLines(with: " not known; start ")
    var group = [try await members.start("a", at: addresses[0], logger: warnings.logger)]
    for (name, address) in zip(members.names, addresses).dropFirst() {
      group.append(try await members.join(name, at: address, group))
    }
    #expect(warnings.count == 0)
    await members.close(group)
  }

  @Test("A member without an address is reached by one that joins it; later a flag is named")
  func unstatedAddress() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let places = try members.addresses()
    let first = try await members.start("a", at: places[0]) {
      $0.advertise = Address(host: "0.0.0.0", port: places[0].port)
    }
    var second = try await members.join("b", at: places[1], [first])
    await second.close()
    // The address is in no log.
    try FileManager.default.removeItem(atPath: "\(members.folder)/b/peers")
    let warnings = CountedLines(with: " not known; start ")
    let pages = Address(host: "127.0.0.1", port: try FreePorts.take(1)[0])
    second = try await members.start("b", at: places[1], logger: warnings.logger) {
      $0.pages = pages
    }
    try await keepLooking(for: "a warning of the missing address") { warnings.count > 0 }
    // The other one still connects to it, and states its name.
    try await keepLooking(for: "the option that member a lacks") {
      let status = await PageFetch.get("/status", port: pages.port)?.text ?? ""
      return status.contains("start that member again with --advertise HOST:PORT")
    }
    await second.close()
    second = try await members.start("b", at: places[1], .joining([places[0]]))
    _ = try await [first, second].leader()
    await members.close([first, second])
  }

  @Test("One that has moved while the others were replaced finds a new one at an old address")
  func successors() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    var group = try await members.found()
    _ = try await group.leader()
    let plane = group.client
    let former = group.map(\.address)
    await group.remove(at: 0).close()
    group.append(try await members.join("d", at: try members.addresses()[0], group))
    try await group.remove(at: 0).leave(group: plane)
    group.append(try await members.join("e", at: former[1], group))
    try await group.remove(at: 0).leave(group: plane)
    // No flag names any of them, and they do not know the new address.
    let moved = try await members.start("a", at: try members.addresses()[0])
    try await keepLooking(for: "the member that has moved to find the others") {
      moved.member.status().membership.voters == [1, 4, 5]
    }
    await plane.close()
    await members.close(group + [moved])
  }

  @Test("A directory that was always alone is refused when the flags name others")
  func alwaysAlone() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let addresses = try members.addresses()
    await members.close([try await members.start("a", at: addresses[0])])
    let founders = zip(members.names, addresses).map { FoundingMember(name: $0, address: $1) }
    for beginning in [ServerBeginning.founding(founders), .joining([addresses[1]])] {
      let fault = await #expect(throws: ServerFault.self) {
        try await members.start("a", at: addresses[0], beginning)
      }
      #expect(fault?.exitCode == 78)
      #expect(fault?.description.contains("names others") == true)
    }
    // Its own address is no other's, and once another one has joined it may be named.
    let own = ServerBeginning.joining([addresses[0]])
    var group = [try await members.start("a", at: addresses[0], own)]
    group.append(try await members.join("b", at: addresses[1], group))
    await group[0].close()
    group[0] = try await members.start("a", at: addresses[0], .joining([addresses[1]]))
    _ = try await group.leader()
    await members.close(group)
  }

  @Test("Founders that listen at every address tell others the one that their list has")
  func listed() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let servers = try await members.found {
      $0.listen.host = "0.0.0.0"
      $0.security = .plaintext(beyondLoopback: true)
    }
    _ = try await servers.leader()
    let addresses = servers.map { Address(host: "127.0.0.1", port: $0.address.port) }
    let group = RemoteControlPlane(
      RemoteConfiguration(addresses: addresses, name: "operator", seed: 1))
    try await keepLooking(for: "the addresses of all members") {
      let status = try? await group.status()
      return status?.members.map(\.peer.address) == addresses.map(\.description)
    }
    await group.close()
    await members.close(servers)
  }

  @Test("Founders that were begun with wrong addresses meet once all have the right list")
  func correctedList() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    func founders(at addresses: [Address]) -> [FoundingMember] {
      zip(members.names, addresses).map { FoundingMember(name: $0, address: $1) }
    }
    let addresses = try members.addresses()
    let (wrong, right) = (founders(at: try members.addresses()), founders(at: addresses))
    let warnings = CountedLines(with: "was begun with another --initial-cluster")
    func start(_ place: Int, _ list: [FoundingMember]) async throws -> MemberServer {
      try await members.start(
        members.names[place], at: addresses[place], .founding(list), logger: warnings.logger)
    }
    for place in addresses.indices { await members.close([try await start(place, wrong)]) }
    #expect(warnings.count == 0)
    var group: [MemberServer] = []
    for place in addresses.indices { group.append(try await start(place, right)) }
    #expect(warnings.count == 3)
    _ = try await group.leader()
    // Once the founders have met, the list may change, as when all have moved.
    await group.remove(at: 0).close()
    group.insert(try await start(0, right), at: 0)
    #expect(warnings.count == 3)
    _ = try await group.leader()
    await members.close(group)
  }

  @Test("Only a leader that a majority follows can say who was removed")
  func removals() {
    var status = ServiceStatus(
      cluster: 7, replica: PeerIdentity(replica: 1, name: "a", address: "ha:1"), role: .leader)
    (status.term, status.committed) = (3, 30)
    func excludes(_ replica: ReplicaID, at term: Term = 3, _ index: LogIndex = 30) -> Bool {
      GroupReport(status).excludes(replica, inTerm: term, committed: index)
    }
    #expect(!excludes(2), "it knows no members yet")
    status.members = [ServiceStatus.Member(peer: status.replica, votes: true)]
    #expect(excludes(2) && !excludes(1))
    #expect(!excludes(2, at: 4) && !excludes(2, at: 3, 31), "an old copy that was alone")
    status.problem = "it is cut off"
    #expect(!excludes(2))
    (status.problem, status.role) = (nil, .follower)
    #expect(!excludes(2))
  }

  @Test("Who would tell others an address at which they reach themselves is not taken in")
  func unreachable() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    var configuration = ServerConfiguration(
      directory: "\(members.folder)/b", name: "b", listen: try members.addresses()[0],
      beginning: .joining([Address(host: "127.0.0.1", port: 1)]))
    configuration.advertise = Address(host: "0.0.0.0", port: 7_400)
    let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
    let fault = await #expect(throws: ServerFault.self) {
      try await MemberServer.start(onceFree: configuration, logger: logger)
    }
    #expect(fault?.exitCode == 78 && fault?.description.contains("--advertise") == true)
  }
}

extension LoopbackMembers {
  /// Puts a copy in the place of each directory, as a restored backup is.
  fileprivate func copyDirectories() throws {
    let files = FileManager.default
    for name in names {
      let directory = "\(folder)/\(name)"
      try files.copyItem(atPath: directory, toPath: directory + ".copy")
      try files.removeItem(atPath: directory)
      try files.moveItem(atPath: directory + ".copy", toPath: directory)
    }
  }
}
