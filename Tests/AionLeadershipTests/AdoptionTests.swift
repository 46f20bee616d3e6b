import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import SupervisorSupport
import Testing

extension HostedCluster {
  func beginRestore(_ backup: ClusterSnapshot) throws {
    let time = WallTime.epoch.later(by: .seconds(1_800_000_000 + entries.count))
    changeLeader(restoring: try backup.refounded(at: time, savedAt: nil))
    try pass(.seconds(5))
  }

  @discardableResult
  func restore(_ backup: ClusterSnapshot, force: Bool = false) throws -> String {
    try beginRestore(backup)
    let answer = try ask(.confirmRestore(force: force, by: nil))
    try pass(.seconds(6))
    return if case .restore(let report) = answer { report.lines.joined() } else { "" }
  }
}

@Suite("A catalog that went back in time")
struct AdoptionTests {
  private let key = HostedCluster.key

  @Test("A newer database and its table are adopted, while another shard waits for a dead node")
  func newer() throws {
    let cluster = try HostedCluster()
    let backup = cluster.state
    let new = ShardKey(database: 2, relation: 16_385, shard: 0)
    try cluster.apply(
      .createDatabase(CreateDatabaseRequest(name: "shop", owner: "bo"), createdAt: .epoch),
      .createTable(
        CreateTableRequest(name: "u", database: 2),
        placements: [HostedCluster.placements(["b", "c", "d"])]))
    try cluster.pass(.seconds(1))
    try cluster.apply(.renameTable(new.table, to: "orders"), .changeShard(new, to: .split(at: nil)))
    try cluster.pass(.seconds(1))
    cluster.write(20, to: new, on: "b")
    let table = cluster.state.table(new.table)
    cluster.hosts["a"] = nil
    let report = try cluster.restore(backup)
    #expect(
      report.contains("adopted as shop.public.orders")
        && report.contains("waits for the copies of a"))
    #expect(
      cluster.served(new) ?? 0 > 20 && cluster.served() == nil
        && cluster.state.database(2)?.owner == "bo")
    #expect(cluster.state.table(new.table)?.ranges == table?.ranges && table?.ranges.count == 2)
  }

  @Test("Engines that declare shared storage need no force, although they list no copies")
  func sharedStorage() throws {
    let cluster = try HostedCluster(hasSharedStorage: true)
    cluster.keepsLocalCopies = false
    for node in cluster.voters { try cluster.start(node) }
    try cluster.restore(cluster.state)
    #expect(cluster.served() != nil)
  }

  @Test("Voters without their entries prove nothing: the shard may have moved on")
  func movedAway() throws {
    let cluster = try HostedCluster()
    let backup = cluster.state
    cluster.hosts["c"] = nil
    try cluster.start("e")
    try cluster.pass(.seconds(1))
    try cluster.place(on: "a", "e")
    try cluster.place(on: "e")
    cluster.write(20, to: key, on: "e")
    cluster.hosts["e"] = nil
    try cluster.start("c")
    try cluster.restore(backup)
    #expect(cluster.served() == nil && cluster.holders() == ["c", "e"])
    try cluster.start("e")
    try cluster.pass(.seconds(7))
    #expect(cluster.served() ?? 0 > 20 && cluster.voters == ["e"])
  }

  @Test("Force keeps the live holders as voters, and a late node keeps its copy as an orphan")
  func forced() throws {
    let cluster = try HostedCluster()
    let backup = cluster.state
    cluster.write(20, to: key, on: "a")
    cluster.hosts["a"] = nil
    try cluster.restore(backup, force: true)
    #expect(cluster.served() == 22 && cluster.voters == ["b", "c"])
    try cluster.start("a")
    try cluster.pass(.seconds(5))
    #expect(cluster.watch.elector.orphans().map(\.node) == ["a"])
  }

  @Test("Voters that force has chosen elect no copy that is behind their first leader")
  func floor() throws {
    let cluster = try HostedCluster()
    let backup = cluster.state
    cluster.write(20, to: key, on: "a")
    cluster.lagging = ["b", "c"]
    for node in cluster.lagging { try cluster.start(node, withEmptyDisk: true) }
    try cluster.restore(backup, force: true)
    #expect(cluster.leader == "a" && cluster.voters == ["a", "b", "c"])
    cluster.hosts["a"] = nil
    try cluster.pass(.seconds(15))
    #expect(cluster.why.joined().contains("for the copy that was at 6:21"))
    cluster.copies["a"] = nil
    try cluster.start("a")
    try cluster.restore(backup)
    #expect(
      cluster.why.joined().contains("for the copy that was at 6:21"), "after a second restore")
  }

  @Test("A second restore prefers the copy that an unfinished force has left out")
  func overtaken() throws {
    let cluster = try HostedCluster()
    let backup = cluster.state
    cluster.lagging = ["b", "c"]
    cluster.write(20, to: key, on: "a")
    cluster.hosts["a"] = nil
    try cluster.beginRestore(backup)
    _ = try cluster.ask(.confirmRestore(force: true, by: nil))
    try cluster.pass(.seconds(1))
    try cluster.start("a")
    try cluster.restore(backup)
    #expect(cluster.served() ?? 0 > 20)
  }

  @Test(
    "A disk that returns counts only if no other has voted for its node", arguments: [false, true])
  func returnedDisk(wasReplaced: Bool) throws {
    let cluster = try HostedCluster()
    let backup = cluster.state
    let first = (cluster.disks["b"], cluster.copies["b"], cluster.inventories["b"])
    cluster.lagging = wasReplaced ? [] : ["b"]
    try cluster.start("b", withEmptyDisk: true)
    try cluster.pass(.seconds(3))
    cluster.lagging = wasReplaced ? ["c"] : ["b"]
    cluster.write(20, to: key, on: "a")
    cluster.lagging = []
    (cluster.disks["b"], cluster.copies["b"], cluster.inventories["b"]) = first
    cluster.copies["a"] = nil
    for node in ["a", "b"] as [NodeID] { try cluster.start(node) }
    try cluster.restore(backup)
    #expect(cluster.served() == (wasReplaced ? nil : 23))
  }

  @Test("A reported shard waits for its learners, because the engine may have promoted them")
  func promotedLearner() throws {
    let cluster = try HostedCluster(.reported)
    let backup = cluster.state
    try cluster.place(on: "a", "b", "c", "d")
    cluster.hosts["d"] = nil
    #expect(try cluster.restore(backup).contains("waits for the copies of d"))
    try cluster.start("d")
    try cluster.pass(.seconds(3))
    #expect(cluster.assignment(on: "d") != nil)
  }

  @Test("A voter that only the engine knows does not count as live after a restore")
  func unknownVoter() throws {
    let cluster = try HostedCluster(.reported)
    try cluster.restore(cluster.state)
    try cluster.elect("a", voters: ["a", "b", "x"], term: 100)
    #expect(cluster.survey.statuses(of: Array(cluster.state.shards())).map(\.liveVoters) == [2])
  }

  @Test("An adopted reported shard is unavailable until a replica says that it leads")
  func unclaimed() throws {
    let cluster = try HostedCluster(.reported)
    let backup = cluster.state
    cluster.hosts["a"] = nil
    try cluster.restore(backup)
    try cluster.apply(.dropKeeping(.table(key.table)), .removeNode("a"))
    try cluster.pass(.seconds(1))
    try cluster.apply(.undrop(.table(key.table)), .changeShard(key, to: .survivor))
    try cluster.pass(.seconds(7))
    #expect(cluster.why.joined().contains("no replica reports that it leads"))
  }

  @Test(
    "A host of 0.3.0 keeps a copy that it has created after its list",
    arguments: [false, true])
  func unlistedCopy(isListedInTheEnd: Bool) throws {
    let cluster = try HostedCluster()
    var isListed = false
    cluster.onRequest = { request in
      request.inventory = nil
      request.stored = request.stored?.filter { _ in isListed }.map {
        HeldCopy(shard: $0.shard, position: $0.position, start: $0.start)
      }
    }
    cluster.onAnswer = { $0.mark = nil }
    cluster.inventories = [:]
    for node in cluster.hosts.keys { try cluster.start(node) }
    try cluster.pass(.seconds(6))
    cluster.write(20, to: key, on: try #require(cluster.leader))
    cluster.onEntry = { if $0.commands == [.confirmRestore] { isListed = isListedInTheEnd } }
    try cluster.restore(cluster.state)
    if !isListedInTheEnd {
      try cluster.apply(.changeShard(key, to: .survivor))
      try cluster.pass(.seconds(7))
    }
    #expect(cluster.served() ?? 0 > 20)
  }

  @Test("A drop in the backup stays, unless it was undone since", arguments: [false, true])
  func dropped(wasUndone: Bool) throws {
    let cluster = try HostedCluster()
    cluster.write(20, to: key, on: "a")
    try cluster.apply(.dropKeeping(.table(key.table)))
    let backup = cluster.state
    try cluster.pass(.seconds(1))
    if wasUndone { try cluster.apply(.undrop(.table(key.table))) }
    try cluster.pass(.seconds(1))
    try cluster.restore(backup)
    if !wasUndone { try cluster.apply(.undrop(.table(key.table))) }
    try cluster.pass(.seconds(7))
    #expect(cluster.served() == 22)
  }

  @Test("A group that is behind its hosts grants nothing, until it is restored")
  func putBack() throws {
    let cluster = try HostedCluster()
    let old = cluster.state
    try cluster.place(on: "d", "b", "c")
    cluster.changeLeader(restoring: old)
    #expect(throws: Refusals.behindHosts(())) { try cluster.pass(.seconds(1)) }
    #expect(throws: Refusals.behindHosts(())) {
      try cluster.ask(.confirmRestore(force: false, by: nil))
    }
    #expect(cluster.why.joined().contains("aiond restore"))
    for node in cluster.hosts.keys { try cluster.start(node) }
    try cluster.restore(cluster.state)
    #expect(cluster.served() != nil && cluster.voters == ["b", "c", "d"])
  }
}
