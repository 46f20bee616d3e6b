import AionModel
import AionRPC

/// Messages with every field of release 0.5.0. No two fields of a message have the same value in
/// all samples, so that two exchanged numbers show. A later field gets a sample of its own.
enum HostSamples {
  private static let key = ShardKey(database: 4, relation: 5, shard: 6)
  private static let other = ShardKey(database: 7, relation: 8, shard: 9)
  private static let position = ReplicaPosition(epoch: 10, offset: 11)
  private static let origin = ShardOrigin(shard: 12, position: position)
  private static let range = ShardRange(shard: 6, start: [97], end: [122])
  private static let space = DiskSpace(capacity: ByteCount(14), free: ByteCount(13))

  // MARK: - Hosts

  static func requests(ttl: TimeToLive) -> [HostRequest] {
    let heartbeat = Heartbeat(
      node: "a", rpcEndpoint: "a:1", agent: 20, timeToLive: ttl, registration: 21)
    let plain = HostRequest(heartbeat, disk: 22, leadership: .granted)
    var summary = HostRequest.InventorySummary()
    summary.mark = mark
    summary.highest = 23
    summary.unassigned = 24
    summary.stamp = DiskStamp(registration: 25, count: 26)
    var full = HostRequest(heartbeat, disk: 22, leadership: .reported)
    full.sequence = 27
    full.known = 28
    full.round = 29
    full.reports = reports
    full.stored = [copy]
    full.inventory = summary
    full.splits = false
    full.space = space
    full.sizes = [key: ByteCount(30)]
    full.activities = [key: ShardActivity("copying", bytes: 31, of: 32)]
    let flags: [WritableKeyPath<HostRequest, Bool>] = [
      \.waits, \.isLeaving, \.bringsReplicas, \.hasSentAllSizes, \.keepsLocalCopies,
    ]
    return [full] + toggling(flags, of: plain)
  }

  static var answers: [HostAnswer] {
    let plain = HostAnswer(HeartbeatAnswer(.departed, catalogVersion: 1, placementEpoch: 2))
    var full = plain
    full.version = 40
    full.since = 41
    full.round = 42
    full.probed = ["b"]
    full.assignments = assignments
    full.removed = [key]
    full.deletions = [key: 43]
    full.mark = mark
    full.stops = [other]
    full.featureLevel = 4
    return [full] + toggling([\.awaitsConfirmation, \.wantsSizes], of: plain)
  }

  private static var reports: [ReplicaReport] {
    let plain = ReplicaReport(shard: key, revision: 50, placing: 51)
    var all = toggling([\.isConfirmed, \.isOpening], of: plain) + [plain]
    all[0].position = position
    all[0].problem = "problem"
    all[0].election = ShardElection(term: 52, voters: ["a"])
    all[0].splitRefusal = "refusal"
    all[0].behind = ["b"]
    all[0].troubledFor = .seconds(53)
    let troubles: [(CopyLoss, Stall)] = [
      (.missing, .unproven), (.damaged, .silent), (.doubtful, .unacknowledged),
    ]
    for (place, (loss, stall)) in troubles.enumerated() {
      all[place].loss = loss
      all[place].stall = stall
    }
    return all
  }

  private static var assignments: [ShardAssignment] {
    let plain = ShardAssignment(
      shard: key, routing: .hash, range: range, replica: ShardReplica(node: "a", placing: 60),
      duty: .follow, epoch: 61, leader: "b", voters: [ShardReplica(node: "b", placing: 62)])
    var all = toggling([\.isWatched, \.isUrgent, \.isSuspect], of: plain)
    all[0].nextVoters = [ShardReplica(node: "c", placing: 63)]
    all[0].learners = [ShardReplica(node: "d", placing: 64)]
    all[0].addresses = ["b": "b:1"]
    all[0].origin = origin
    all[0].wish = .leader("c")
    all[0].plannedSplit = [109]
    all[0].revision = 65
    all[0].tableCreated = 66
    all[0].label = label
    all[0].quorum = quorum
    all[1].duty = .lead
    all[1].wish = .split(at: [110])
    all[2].duty = .feed
    all[2].wish = .survivor
    return all
  }

  // MARK: - The elector

  static func electorRequests(ttl: TimeToLive) -> [any ElectorRequest] {
    [
      StopRequest(["a", "b"], for: ttl, cause: "kernel"), FailOverRequest(key, to: "a"),
      RestoreRequest.survey, RestoreRequest.confirm(force: false),
      RestoreRequest.confirm(force: true), ViewRequest("/nodes"),
      OrphanRequest(of: nil, purge: false), OrphanRequest(of: key.table, purge: true),
      SpaceRequest(), BackupNote(),
    ]
  }

  /// The page of an answer, and the same after it was read and written again.
  typealias Page = (written: [UInt8], again: [UInt8]?)

  private static func page<Asked: ElectorRequest>(_: Asked.Type, _ answer: Asked.Answer) -> Page {
    let written = Asked.pages(of: answer)[0]
    var read: Asked.Answer?
    try? Asked.read(page: written, into: &read)
    return (written, read.map { Asked.pages(of: $0)[0] })
  }

  static var electorAnswers: [Page] {
    var report = SpaceReport()
    report.disks = ["a": space]
    report.nodes = ["a": ByteCount(70)]
    report.tables = [key.table: ByteCount(71)]
    let findings: [RestoreComparison.Finding] = [
      .missingNode("a"), .unknownShard(key), .split(key, at: [109]), .notHeld(other),
      .changed(key, now: .init(["a"], at: 72), inBackup: .init(["b"], at: 73)),
      .waiting(key, for: ["c"]), .orphan(key), .newTable(key.table, name: "new"),
      .undropped(key.table), .dropped(other.table), .disowned(key.table),
      .renamed(key.table, name: "table"), .renamedDatabase(4, name: "database"),
      .forcing(key, holders: ["a"], leftOut: ["b"]), .consequence(.stops, shards: 74),
      .consequence(.goesOn, shards: 75), .consequence(.failsOver, shards: 76),
    ]
    let comparisons = [
      RestoreComparison(.unconfirmed, findings: findings, omitted: 77),
      RestoreComparison(.notRestored), RestoreComparison(.confirmed),
    ]
    return comparisons.map { page(RestoreRequest.self, $0) } + [
      page(ViewRequest.self, ConsoleView(status: 404, html: "<p>")),
      page(OrphanRequest.self, ([Orphan(copy, on: "a")], 78)), page(SpaceRequest.self, report),
    ]
  }

  // MARK: - Parts

  private static var mark: ClusterMark {
    let cluster = ClusterID(UInt128(80) << 64 | 81)
    var mark = ClusterMark(cluster: cluster, longestLease: TimeToLive(.seconds(82)))
    mark.point = HistoryPoint(timeline: 83, index: 84)
    mark.family = 85
    return mark
  }

  private static var label: TableLabel {
    var label = TableLabel()
    label.database = "shop"
    label.owner = "anna"
    label.schema = "public"
    label.name = "orders"
    label.restored = 86
    label.isKept = true
    return label
  }

  private static var quorum: QuorumFacts {
    var quorum = QuorumFacts()
    quorum.disks = [87]
    quorum.floor = position
    quorum.candidates = ["d"]
    return quorum
  }

  private static var copy: HeldCopy {
    var facts = CopyFacts(routing: .key, range: range)
    facts.label = label
    facts.tableCreated = 88
    facts.voters = ["a"]
    facts.nextVoters = ["b"]
    facts.isVoter = true
    facts.origin = origin
    facts.quorum = quorum
    var copy = HeldCopy(shard: key, position: position, start: [97])
    copy.facts = facts
    copy.version = 89
    copy.isLost = true
    copy.duty = .feed
    return copy
  }

  private static func toggling<Value>(
    _ flags: [WritableKeyPath<Value, Bool>], of plain: Value
  ) -> [Value] {
    flags.map { flag in
      var value = plain
      value[keyPath: flag].toggle()
      return value
    }
  }
}
