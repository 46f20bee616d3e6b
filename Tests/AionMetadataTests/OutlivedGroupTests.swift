import AionRPC
import AionServer
import Foundation
import ServerSupport
import Synchronization
import Testing

@Suite("A client outlives its group", .serialized, .timeLimit(.minutes(5)))
struct OutlivedGroupTests {
  private static let clients: [PlaneKind] = [.remote, .cache, .session]

  @Test(
    "Its write is applied, and never answered with another client's outcome",
    arguments: clients, [Loss.bootstrap, .putBack, .skip])
  func write(on kind: PlaneKind, after loss: Loss) async throws {
    try await OutlivedGroup.run(kind, loss) { group, plane in
      try await plane.put(0, at: "old", in: numbers)
      try await group.lose()
      // These take the same session ids and sequence numbers, if both are counted.
      let others = (0..<3).map { _ in [group.server].client }
      for other in others {
        for _ in 0..<4 { try await other.put(1, at: "theirs", in: numbers) }
      }
      let index = try await plane.put(2, at: "mine", in: numbers)
      let stored = group.server.member.snapshot().metadata(Array("n/mine".utf8))
      #expect(stored?.index == index)
      for other in others { await other.close() }
    }
  }

  @Test(
    "A stream ends, and an observer gets the new values, although the new log is longer",
    arguments: clients, [Loss.bootstrap])
  func watch(on kind: PlaneKind, after loss: Loss) async throws {
    try await OutlivedGroup.run(kind, loss) { group, plane in
      let index = try await plane.put(0, at: "old", in: numbers)
      var running = plane.metadataChanges(prefix: [], from: index).makeAsyncIterator()
      let unopened = plane.changes(from: index.next)
      var observed = plane.observe(numbers).makeAsyncIterator()
      #expect(try await running.next()?.index == index)
      #expect(try await observed.next(isolation: nil).map(words) == "old=0")
      try await group.lose()
      for number in 1...20 { try await group.server.member.put(number, at: "new", in: numbers) }
      while try await observed.next(isolation: nil).map(words) != "new=20" {}
      // Also when it is asked again.
      for _ in 0..<2 {
        await #expect(throws: ClusterError.otherLog(asked: index.next)) { try await running.next() }
      }
      await #expect(throws: ClusterError.otherLog(asked: index.next)) {
        try await unopened.first { _ in true }
      }
      #expect(group.notices.filter { $0.contains("bootstrapped again") }.count == 1)
    }
  }

  @Test("A loop over pages ends, although another call has moved the client between two pages")
  func pages() async throws {
    try await OutlivedGroup.run(.remote, .bootstrap) { group, plane in
      var index = LogIndex.zero
      for number in 1...20 { index = try await plane.put(number, at: "old", in: numbers) }
      let next = try await plane.changePage(from: index).through.next
      try await group.lose()
      try await plane.put(1, at: "new", in: numbers)
      await #expect(throws: ClusterError.otherLog(asked: next)) {
        try await plane.changePage(from: next)
      }
    }
  }

  @Test("Clients that wait for a new group get random sessions, as if it had begun at level 6")
  func firstMoments() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let servers = try await members.found()
    try await withThrowingDiscardingTaskGroup { group in
      for server in servers {
        group.addTask {
          let connection = try await ClientConnection.open(to: server.address, as: "early")
          let open = Request(
            AionRPC.Operation.propose(CommandBatch(.openSession)).encoded(), timeout: .hour)
          while server.member.snapshot().sessionCount == 0 { _ = try await connection.call(open) }
        }
      }
    }
    #expect(servers[0].member.snapshot().sessions().filter { !$0.id.isRandom } == [])
    await members.close(servers)
  }

  @Test("After a skip a stream ends, an observer lists again, and indexes rise", arguments: clients)
  func skip(on kind: PlaneKind) async throws {
    try await OutlivedGroup.run(kind, .skip) { group, plane in
      var index = LogIndex.zero
      for number in 1...20 { index = try await plane.put(number, at: "old", in: numbers) }
      var changes = plane.changes(from: index).makeAsyncIterator()
      var observed = plane.observe(numbers).makeAsyncIterator()
      #expect(try await changes.next()?.index == index)
      #expect(try await observed.next(isolation: nil).map(words) == "old=20")
      try await group.lose()
      for number in 1...30 { try await group.server.member.put(number, at: "new", in: numbers) }
      let error = await #expect(throws: ClusterError.self) { try await changes.next() }
      guard case .compacted? = error else { throw try #require(error) }
      while try await observed.next(isolation: nil).map(words) != "new=30" {}
      #expect(try await plane.put(1, at: "mine", in: numbers).rawValue > index.rawValue + 1_000)
    }
  }

  @Test("A stream and an observer notice a directory that is put back", arguments: clients)
  func putBack(on kind: PlaneKind) async throws {
    try await OutlivedGroup.run(kind, .putBack) { group, plane in
      var index = LogIndex.zero
      for number in 1...20 { index = try await plane.put(number, at: "old", in: numbers) }
      var changes = plane.changes(from: index).makeAsyncIterator()
      var observed = plane.observe(numbers).makeAsyncIterator()
      #expect(try await changes.next()?.index == index)
      #expect(try await observed.next(isolation: nil).map(words) == "old=20")
      try await group.lose()
      await #expect(throws: ClusterError.otherLog(asked: index.next)) { try await changes.next() }
      #expect(try await observed.next(isolation: nil).map(words) == "")
    }
  }

  @Test(
    "An open transaction writes nothing into the new group, and the next one works",
    arguments: clients, ["read", "commit", "session"])
  func transaction(on kind: PlaneKind, goingOnWith step: String) async throws {
    try await OutlivedGroup.run(kind, .bootstrap) { group, plane in
      for number in 1...20 { try await plane.put(number, at: "old", in: numbers) }
      await #expect(throws: ClusterError.leftEra) {
        try await plane.atomically { edit in
          // The key is absent in both groups, so its condition would hold.
          try await edit.add(1, to: "a")
          try await group.lose()
          if step == "session" {
            try await plane.outsideTransaction { try await plane.putMetadata([1], value: []) }
          }
          if step == "read" { try await edit.add(1, to: "b") }
        }
      }
      try await plane.atomically { try await $0.add(5, to: "c") }
      #expect(try words(group.server.member.snapshot().list(numbers)) == "c=5")
    }
  }

  @Test(
    "A synchronized cache has the new state, also if it was saved before",
    arguments: [Loss.bootstrap, .putBack])
  func cache(after loss: Loss) async throws {
    try await OutlivedGroup.run(.cache, loss) { group, plane in
      let cache = try #require(plane as? CachedControlPlane)
      for number in 1...10 { try await cache.put(number, at: "old", in: numbers) }
      try await cache.synchronize()
      let saved = cache.saved()
      try await group.lose()
      for _ in 0..<(loss == .putBack ? 1 : 30) {
        try await group.server.member.put(1, at: "new", in: numbers)
      }
      let later = try CachedControlPlane.start([group.server].client, from: saved)
      for copy in [cache, later] {
        try await copy.synchronize()
        #expect(try words(copy.snapshot().list(numbers)) == "new=1")
      }
      later.close()
    }
  }

  @Test("A restart is no new group", arguments: clients)
  func restart(on kind: PlaneKind) async throws {
    try await OutlivedGroup.run(kind, .nothing) { group, plane in
      let index = try await plane.put(0, at: "a", in: numbers)
      var changes = plane.metadataChanges(prefix: [], from: index).makeAsyncIterator()
      #expect(try await changes.next()?.index == index)
      try await plane.atomically { edit in
        try await edit.add(1, to: "a")
        try await group.lose()
      }
      #expect(try await changes.next()?.edits.map(\.value) == [Array("1".utf8)])
      #expect(group.notices.filter { $0.contains("bootstrapped again") } == [])
    }
  }
}

enum Loss {
  case nothing, bootstrap
  /// A copy that the member does not notice, as with a snapshot of its disk.
  case putBack
  /// A copy that it notices.
  case skip

  var isCopy: Bool { self == .putBack || self == .skip }
}

/// A group of one that is bootstrapped from a list, so that its cluster id is always the same.
private final class OutlivedGroup: Sendable {
  private let members: LoopbackMembers
  private let address: Address
  private let loss: Loss
  private let running = Mutex<[MemberServer]>([])
  private let said = Mutex<[String]>([])
  private let client = Mutex<RemoteControlPlane?>(nil)

  var server: MemberServer { running.withLock { $0[0] } }
  var notices: [String] { said.withLock { $0 } }
  private var directory: String { members.folder + "/a" }

  private init(_ loss: Loss) throws {
    members = try LoopbackMembers()
    address = try members.addresses()[0]
    self.loss = loss
  }

  static func run(
    _ kind: PlaneKind, _ loss: Loss, _ body: (OutlivedGroup, any ChangeSource) async throws -> Void
  ) async throws {
    let group = try OutlivedGroup(loss)
    defer { group.members.remove() }
    try await group.start()
    if loss.isCopy {
      await group.server.close()
      try FileManager.default.copyItem(atPath: group.directory, toPath: group.directory + ".old")
      try await group.start()
    }
    var settings = RemoteConfiguration(ofLoneMember: group.address, name: "survivor")
    settings.notice = { notice in group.said.withLock { $0.append(notice) } }
    let remote = RemoteControlPlane(settings)
    group.client.withLock { $0 = remote }
    let cache = kind == .cache ? try await CachedControlPlane.start(remote) : nil
    var plane: any ChangeSource = remote
    if let cache { plane = cache }
    if kind == .session { plane = SessionProposer(remote) { $0.number < 3 } }
    do { try await body(group, plane) } catch { Issue.record(error) }
    cache?.close()
    await remote.close()
    group.client.withLock { $0 = nil }
    await group.server.close()
  }

  func lose() async throws {
    await server.close()
    // Until the client has seen its connection end, a write on it would have an unknown outcome.
    _ = await client.withLock { $0 }?.statuses(at: [address])
    if loss != .nothing { try FileManager.default.removeItem(atPath: directory) }
    if loss.isCopy {
      try FileManager.default.moveItem(atPath: directory + ".old", toPath: directory)
    }
    try await start()
  }

  private func start() async throws {
    let founders = [FoundingMember(name: "a", address: address)]
    let started = try await members.start("a", at: address, .founding(founders)) {
      $0.isMoved = loss == .putBack
    }
    running.withLock { $0 = [started] }
    try await started.untilReady()
  }
}
