import AionCatalog
import AionModel
import AionRPC
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import StoreRig
import TestSupport
import Testing

/// Runs where `aiond` of the earlier releases is at hand: `tools/test upgrade` builds them.
@Suite(
  "Upgrading a group of processes", .serialized, .timeLimit(.minutes(5)),
  .enabled(
    if: EarlierRelease.all.count > 0, "AION_RELEASED names no program; run tools/test upgrade"))
struct UpgradeTests {
  @Test(
    "One after another is upgraded, one goes back and comes again; then the level is raised",
    arguments: EarlierRelease.all)
  func upgrade(from release: EarlierRelease) async throws {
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
        try await group.status().featureLevel == release.foundingLevel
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
        try await group.status().featureLevel == release.foundingLevel, "an upgrade keeps the level"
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
    "A store under load is upgraded in turn, and then notices a lost copy",
    arguments: EarlierRelease.all.filter { $0.level >= 2 }, [false, true])
  func store(of release: EarlierRelease, nodesFirst: Bool) async throws {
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

  @Test(
    "An earlier aionctl saves a whole backup, or none",
    arguments: EarlierRelease.all.filter { $0.level > .first })
  func backup(by release: EarlierRelease) async throws {
    try await ClusterRig.run(founders: 1) { rig in
      try await rig.client().putMetadata([1], value: [2])
      let file = try rig.directory(of: 1) + ".backup"
      let saved = try await Ended(release.aionctl, ["snapshot", "save", file] + rig.clientOptions)
      guard release.level == .newest else {
        #expect(saved.status == 1 && saved.errors.contains("would leave out"), "\(saved.errors)")
        return
      }
      #expect(try CatalogBackup(path: file).snapshot.metadata([1])?.value == [2])
    }
  }

  @Test(
    "A watch of a prefix goes on between an earlier release and this one",
    arguments: EarlierRelease.all.filter { $0.level >= 2 })
  func watch(at release: EarlierRelease) async throws {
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
    "Typed values work on an earlier release, and its client follows transactions",
    arguments: EarlierRelease.all.filter { $0.level >= 2 })
  func transactions(beside release: EarlierRelease) async throws {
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
      if release.level < .checksConditions {
        await #expect(throws: ClusterError.needsFeatureLevel(5, current: release.level)) {
          try await increment()
        }
      } else {
        try await increment()
      }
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
    "A group of an earlier release settles a cancelled write, and is told from another bootstrap",
    arguments: EarlierRelease.all.filter { $0.level >= 2 })
  func settling(at release: EarlierRelease) async throws {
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

  @Test("aionctl works on a group of an earlier release", arguments: EarlierRelease.all)
  func earlierGroup(of release: EarlierRelease) async throws {
    try await ClusterRig.run(founders: 1, program: release.program) { rig in
      _ = try await rig.leader()
      func run(_ line: String) async throws -> Ended {
        try await Ended("aionctl", line.split(separator: " ").map(String.init) + rig.clientOptions)
      }
      let lines = [
        "databases create shop", "roles create anna", "nodes add a a:1", "nodes list", "txns",
        "shards place shop/7/0 a:leader", "tables list", "metadata list", "roles drop anna",
      ]
      for line in lines + (release.level > .first ? ["upgrade --apply"] : []) {
        let ended = try await run(line)
        #expect(ended.status == 0, "\(line): \(ended.errors)")
      }
      let table = try await run("tables create shop.orders")
      #expect(
        release.level < 2 ? table.status == 1 && table.errors.contains("0A000") : table.status == 0,
        "\(table.errors)")
      #expect(try await run("databases drop shop").status == 0)
    }
  }

  @Test("An earlier release grants nothing to the role keys", arguments: EarlierRelease.all)
  func roleKeys(at release: EarlierRelease) async throws {
    try await ClusterRig.runSecurely(founders: 1, program: release.program) { rig, certificates in
      let made = try await Ended(
        "aionctl",
        ["certs", "client", "billing", "--role", "keys", "--write", "billing/"]
          + ["--directory", certificates.folder])
      try #require(made.status == 0, "\(made.errors)")
      let asHolder = rig.clientOptions.map {
        $0.replacing("client-operator", with: "client-billing")
      }
      for line in [["nodes", "list"], ["databases", "create", "shop"]] {
        let refused = try await Ended("aionctl", line + asHolder)
        #expect(refused.errors.contains("28000"), "\(line): \(refused.errors)")
        #expect(try await Ended("aionctl", line + rig.clientOptions).status == 0)
      }
    }
    let folder = try LoopbackMembers()
    defer { folder.remove() }
    let tokens = "\(folder.folder)/tokens"
    let line = "keys \(String(repeating: "k", count: 40)) write=billing/\n"
    try line.write(toFile: tokens, atomically: true, encoding: .utf8)
    try FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: tokens)
    try await ClusterRig.run(
      founders: 1, program: release.program, settings: ["AIOND_TOKENS": tokens]
    ) { rig in
      #expect(try rig.exitStatus(of: 1) != 0)
      let log = try rig.log(of: 1)
      #expect(log.contains("line 1"), "\(log)")
    }
  }

  @Test(
    "A group that is founded with an earlier release goes to the level that all know",
    arguments: EarlierRelease.all, [1, 2])
  func mixedFounders(with release: EarlierRelease, count: Int) async throws {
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

  @Test(
    "A directory that a long name has made unreadable for its own release is restored, and opens",
    arguments: EarlierRelease.all.filter { $0.level == 1 }, [70_000, 2_000_000])
  func longName(by release: EarlierRelease, length: Int) async throws {
    try await ClusterRig.run(founders: 1, program: release.program) { rig in
      _ = try await rig.leader()
      let group = RemoteControlPlane(rig.client)
      try await group.upsertNode(NodeDescriptor(id: "n", rpcEndpoint: "a:1"))
      let name = String(repeating: "a", count: length)
      try await group.manage(.add(PeerIdentity(replica: 9, name: name, address: "127.0.0.1:1")))
      try rig.stop(1)
      try await ClusterRig.run(founders: 1, options: ["--restore", try rig.directory(of: 1)]) {
        let nodes = try await RemoteControlPlane($0.client).nodes()
        #expect(nodes.count == 1)
      }
      try rig.start(1, running: try #require(ProgramPath.find("aiond")))
      _ = try await rig.leader()
      #expect(try await group.nodes().count == 1)
      #expect(try await group.manage(.remove(9)).members.count == 1)
      await group.close()
    }
  }
}

/// `aiond` of an earlier release.
struct EarlierRelease: CustomTestStringConvertible {
  /// The highest feature level that it knows.
  let level: FeatureLevel
  let program: String

  var testDescription: String { program }
  /// The programs of 0.2.0 say 0.1.0, too.
  var version: String { level < 2 ? "0.1.0" : "0.\(level.rawValue + 1).0" }
  /// The level of a group that this release founds.
  var foundingLevel: FeatureLevel { level < 2 ? .first : level }
  var aionctl: String { program.dropLast("aiond".count) + "aionctl" }

  var store: String { program.dropLast("aiond".count) + "sharded-store" }

  /// From lines `LEVEL PATH` in the environment.
  static let all: [EarlierRelease] =
    (ProcessInfo.processInfo.environment["AION_RELEASED"] ?? "").split(separator: "\n").compactMap {
      let words = $0.split(separator: " ", maxSplits: 1)
      guard words.count == 2, let level = UInt32(words[0]) else { return nil }
      return EarlierRelease(level: FeatureLevel(level), program: String(words[1]))
    }
}
