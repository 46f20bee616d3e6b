import AionModel
import AionPlane
import AionRPC
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import StoreRig
import TestSupport
import Testing

/// Runs where `aiond` of the previous release is at hand: `tools/test upgrade` builds it.
@Suite(
  "Upgrading a group of processes", .serialized, .timeLimit(.minutes(5)),
  .enabled(
    if: PreviousRelease.isAtHand, "AION_RELEASED names no program; run tools/test upgrade"))
struct UpgradeTests {
  private let release = PreviousRelease()

  @Test(
    "One after another is upgraded, one goes back and comes again; then the level is raised")
  func upgrade() async throws {
    let released = release.program
    let today = try #require(ProgramPath.find("aiond"))
    try await ClusterRig.run(founders: 3, program: released) { rig in
      let group = RemoteControlPlane(rig.client)
      defer { Task { await group.close() } }
      var writes = 0
      func write() async throws {
        writes += 1
        try await group.upsertNode(NodeDescriptor(id: NodeID("node-\(writes)"), rpcEndpoint: "a:1"))
      }
      func run(_ number: Int, _ program: String) async throws {
        let status = try rig.stop(number)
        #expect(status == 0)
        try rig.start(number, running: program)
        try await rig.wait("everyone is ready") { pages in
          pages.count == 3 && pages.values.allSatisfy(\.isReady)
        }
        try await write()
      }
      _ = try await rig.leader()
      try await write()
      try await keepLooking(for: "the level of a new group") {
        try await group.status().featureLevel == release.level
      }
      for (number, program) in [(1, today), (1, released), (1, today), (2, today)] {
        try await run(number, program)
      }
      if release.level < .newest {
        await #expect(throws: ClusterError.self, "one still runs the earlier release") {
          try await group.propose(.raiseFeatureLevel(to: .newest))
        }
      }
      try await run(3, today)
      #expect(
        try await group.status().featureLevel == release.level, "an upgrade keeps the level"
      )
      // A member counts as ready once the leader has heard of it.
      try await rig.wait("the members' addresses are in the log") { pages in
        pages.values.allSatisfy { $0.last == pages.values.first?.last }
      }
      _ = try await group.propose(.raiseFeatureLevel(to: .newest))
      #expect(try await group.nodes().count == writes)
      #expect(try await group.status().featureLevel == .newest)
      guard release.level < .newest else { return try await run(2, released) }
      // Going back is over.
      try rig.stop(2)
      try rig.start(2, running: released)
      try await rig.wait("the earlier release takes no part") { pages in
        !rig.running.contains(2) || pages[2].map { $0.health != "writable" } ?? false
      }
      try await write()
    }
  }

  @Test(
    "A store under load rolls to this release and back, with hosts of both",
    arguments: [6, 7, 8] as [FeatureLevel])
  func thereAndBack(from level: FeatureLevel) async throws {
    let folder = try LoopbackMembers()
    defer { folder.remove() }
    let rig = try ClusterRig(
      program: release.program, folder: "\(folder.folder)/rig", founders: 3,
      settings: StoreCluster.settings, hasAPI: true)
    defer { rig.close() }
    // A new group goes to its newest level, and a restored one keeps the level of its backup.
    try rig.restore(from: await makeBackup(at: level, in: folder.folder))
    try await rig.wait("everyone is ready") { $0.count == 3 && $0.values.allSatisfy(\.isReady) }
    for member in rig.numbers { try rig.stop(member) }
    let store = try await StoreCluster(
      rig, store: release.store, folder: rig.folder, nodes: 4, shards: 4, timeToLive: 3)
    defer { store.close() }
    #expect(store.catalog.snapshot().featureLevel == level)
    let today = try ["aiond", "sharded-store"].map { try #require(ProgramPath.find($0)) }
    let trial = StoreTrial(store: store)
    let outcome = try await trial.underLoad {
      for (aiond, node) in [(today[0], today[1]), (release.program, release.store)] {
        for member in rig.numbers {
          try rig.stop(member)
          try rig.start(member, running: aiond)
          try await rig.wait("everyone is ready") {
            $0.count == 3 && $0.values.allSatisfy(\.isReady)
          }
          try await trial.handOver(store.shards[0].key)
        }
        store.upgrade(to: node)
        for name in store.names.prefix(2) { try await store.restart(name) }
      }
    }
    #expect("\(outcome)".contains(/^[1-9]\d+ writes acknowledged/))
    #expect(try await store.plane.status().featureLevel == level)
  }

  private func makeBackup(at level: FeatureLevel, in folder: String) async throws -> String {
    var configuration = DurableConfiguration()
    configuration.maximumFeatureLevel = level
    let plane = try await DurableControlPlane.open(
      at: "\(folder)/embedded", configuration: configuration)
    try await plane.putMetadata([1], value: [2])
    try await plane.backup(to: "\(folder)/backup")
    await plane.close()
    return "\(folder)/backup"
  }

  @Test(
    "A store under load is upgraded in turn, and then notices a lost copy",
    arguments: [false, true])
  func store(nodesFirst: Bool) async throws {
    let aiond = try #require(ProgramPath.find("aiond"))
    let folder = try LoopbackMembers()
    defer { folder.remove() }
    let rig = try ClusterRig(
      program: release.program, folder: "\(folder.folder)/rig", founders: 3,
      settings: StoreCluster.settings, hasAPI: true)
    defer { rig.close() }
    let store = try await StoreCluster(
      rig, store: release.store, folder: rig.folder, nodes: 4, shards: 4, timeToLive: 3)
    defer { store.close() }
    store.upgrade(to: try #require(ProgramPath.find("sharded-store")))
    let trial = StoreTrial(store: store)
    let outcome = try await trial.underLoad {
      for node in store.names.prefix(nodesFirst ? 4 : 0) { try await store.restart(node) }
      for member in rig.numbers {
        try rig.stop(member)
        try rig.start(member, running: aiond)
        try await rig.wait("everyone is ready") { $0.count == 3 && $0.values.allSatisfy(\.isReady) }
        try await trial.handOver(store.shards[0].key)
      }
      _ = try await store.plane.propose(.raiseFeatureLevel(to: .newest))
      try await trial.dropByMistake()
      for node in store.names.prefix(nodesFirst ? 0 : 4) { try await store.restart(node) }
      try await trial.loseCopies()
    }
    #expect("\(outcome)".contains(/^[1-9]\d+ writes acknowledged/))
  }

  @Test("The previous aionctl saves a whole backup until the level is raised, and then none")
  func backup() async throws {
    try await ClusterRig.run(founders: 1, program: release.program) { rig in
      let file = try rig.directory(of: 1) + ".backup"
      func save(to file: String) async throws -> Ended {
        try await Ended(release.aionctl, ["snapshot", "save", file] + rig.clientOptions)
      }
      let plane = rig.client()
      try await plane.putMetadata([1], value: [2])
      try rig.stop(1)
      try rig.start(1, running: try #require(ProgramPath.find("aiond")))
      let saved = try await save(to: file)
      #expect(saved.status == 0, "\(saved.errors)")
      #expect(try CatalogBackup(path: file).snapshot.metadata([1])?.value == [2])
      _ = try await plane.propose(.raiseFeatureLevel(to: .newest))
      let refused = try await save(to: file + "2")
      #expect(refused.status == 1)
      #expect(refused.errors.contains("would leave out"), "\(refused.errors)")
    }
  }

  @Test(
    "A watch of a prefix goes on between the previous release and this one")
  func watch() async throws {
    let today = try #require(ProgramPath.find("aiond"))
    try await ClusterRig.run(founders: 1, program: release.program) { rig in
      let plane = rig.client()
      _ = try await plane.propose(.raiseFeatureLevel(to: release.level))
      var changes = plane.metadataChanges(prefix: [1], from: 1).makeAsyncIterator()
      for program in [today, release.program, today] {
        try await plane.putMetadata([2], value: [])
        let batch = CommandBatch([.putMetadata([1], value: []), .putMetadata([3], value: [])])
        let index = try await plane.propose(batch).index
        let change = try await changes.next()
        #expect(change?.index == index)
        #expect(change?.edits.map(\.key) == [[1]])
        try rig.stop(1)
        try rig.start(1, running: program)
      }
    }
  }

  @Test(
    "Typed values work on the previous release, and its client follows transactions")
  func transactions() async throws {
    try await ClusterRig.run(founders: 1, program: release.program) { rig in
      let (plane, numbers) = (rig.client(), Keyspace<Int>("n/"))
      func increment() async throws {
        try await plane.atomically {
          try $0.put(await ($0.get("a", from: numbers) ?? 0) + 1, at: "a", in: numbers)
        }
      }
      _ = try await plane.propose(.raiseFeatureLevel(to: release.level))
      try await plane.put(7, at: "ab", in: numbers)
      #expect(try await plane.get("a", from: numbers) == nil)
      #expect(try await plane.observe("a", in: numbers).first { _ in true } == .some(nil))
      try await increment()
      try rig.stop(1)
      try rig.start(1, running: try #require(ProgramPath.find("aiond")))
      _ = try await plane.propose(.raiseFeatureLevel(to: .newest))
      let start = try await plane.put(0, at: "a", in: numbers).next
      for _ in 0..<3 {
        _ = try? await plane.propose(.check(.metadata([1], hasIndex: 1)))
        try await increment()
      }
      let seen = try await Program.run(
        release.aionctl, ["changes", "--from", "\(start)"] + rig.clientOptions)
      #expect(seen.exitCode == 0, "\(seen.errors)")
      #expect(seen.output.ranges(of: #"into metadata "n/a""#).count == 3)
    }
  }

  @Test(
    "A group of the previous release settles a cancelled write, and is told from another bootstrap")
  func settling() async throws {
    try await ClusterRig.run(founders: 3, program: release.program) { rig in
      let plane = RemoteControlPlane(rig.client)
      defer { Task { await plane.close() } }
      let numbers = Keyspace<Int>("n/")
      try await keepLooking(for: "the level of a new group") {
        try await plane.status().featureLevel >= 2
      }
      var index = LogIndex.zero
      for turns in 0..<30 {
        let write = Task { try await plane.put(1, at: "\(turns)", in: numbers) }
        for _ in 0..<turns * 10 { await Task.yield() }
        write.cancel()
        _ = await write.result
        let said = try await plane.get("\(turns)", from: numbers)
        index = try await plane.put(0, at: "last", in: numbers)
        #expect(try await plane.get("\(turns)", from: numbers) == said)
      }
      var changes = plane.changes(from: index).makeAsyncIterator()
      var next = try #require(try await changes.next()).index.next
      for number in rig.numbers {
        try rig.kill(number)
        try rig.wipe(number)
      }
      try rig.startAll()
      let error = await #expect(throws: ClusterError.self) {
        while let change = try await changes.next() { next = change.index.next }
      }
      #expect(error == .otherLog(asked: next))
    }
  }

  @Test("aionctl works on a group of the previous release")
  func earlierGroup() async throws {
    try await ClusterRig.run(founders: 1, program: release.program) { rig in
      _ = try await rig.leader()
      func run(_ line: String) async throws -> Ended {
        try await Ended("aionctl", line.split(separator: " ").map(String.init) + rig.clientOptions)
      }
      let lines = [
        "databases create shop", "roles create anna", "nodes add a a:1", "nodes list", "txns",
        "shards place shop/7/0 a:leader", "tables list", "metadata list", "roles drop anna",
        "metadata put a 1 --ttl 1h", "metadata export",
      ]
      for line in lines + ["upgrade --apply", "tables create shop.orders", "databases drop shop"] {
        let ended = try await run(line)
        #expect(ended.status == 0, "\(line): \(ended.errors)")
      }
    }
  }

  @Test(
    "A group that is founded with the previous release goes to the level that all know",
    arguments: [1, 2])
  func mixedFounders(count: Int) async throws {
    let today = try #require(ProgramPath.find("aiond"))
    let program = try ClusterRig.script(
      "case \"$*\" in *'--name n'[1-\(count)]*) exec \(release.program) \"$@\";; "
        + "*) exec \(today) \"$@\";; esac")
    defer { try? FileManager.default.removeItem(atPath: program) }
    try await ClusterRig.run(founders: 3, program: program) { rig in
      _ = try await rig.leader()
      let group = RemoteControlPlane(rig.client)
      try await group.upsertNode(NodeDescriptor(id: "n", rpcEndpoint: "a:1"))
      try await rig.wait("everyone is ready") { $0.count == 3 && $0.values.allSatisfy(\.isReady) }
      #expect(try await group.status(at: rig.addresses[0]).release == release.version)
      try await keepLooking(for: "feature level \(release.level)") {
        try await group.status(at: rig.addresses[2]).featureLevel == release.level
      }
      await group.close()
    }
  }
}

/// The programs of the release before this one.
struct PreviousRelease {
  static let isAtHand = ProcessInfo.processInfo.environment["AION_RELEASED"] != nil

  let version = "0.9.0"
  /// The highest feature level that it knows.
  let level: FeatureLevel = 8
  /// Its `aiond`.
  let program = ProcessInfo.processInfo.environment["AION_RELEASED"] ?? ""

  var aionctl: String { program.dropLast("aiond".count) + "aionctl" }
  var store: String { program.dropLast("aiond".count) + "sharded-store" }
}
