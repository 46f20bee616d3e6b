import AionCatalog
import AionModel

/// The progress that one node has reported. It outlives the node's registrations, because a new
/// process that reports less than the old one may have lost its disk.
struct NodeReports: Sendable {
  struct Report: Sendable {
    var progress: NodeProgress
    var time: LivenessTable.Instant
    var registration: NodeRegistration
    /// The catalog's placement epoch when the report arrived; nil if it is not known.
    var epoch: PlacementEpoch?
    /// Whether the engine reports the positions of followers, too.
    var hasFollowers = false
  }

  /// A position that the node has stopped reporting.
  private struct Missing {
    var position: ApplyPosition
    /// When it is forgotten, unless the replica leads.
    var until: LivenessTable.Instant
    /// Whether the node has come back since, and reported its followers before.
    var isExpected: Bool
  }

  /// The changes by a report that can alter the plans.
  struct News {
    var hasFallen = false
    /// Whether a replica has a position, or a trusted one, that had none.
    var hasNewPosition = false
  }

  /// How long a position is remembered after the node has stopped reporting it.
  private static let memory = Duration.seconds(600)
  /// The same for a suspect follower of an engine that reports no followers. It can never show that
  /// it has caught up.
  private static let shortMemory = Duration.seconds(60)

  private(set) var newest: Report?
  /// The report before the newest one, under the same registration.
  private var earlier: Report?
  /// The logs in which the node is suspect, with its highest positions before.
  private(set) var fallenFrom = NodeProgress()
  private var missing: [ReplicatedLog: Missing] = [:]
  /// The highest number of a report, and its agent.
  private var counted: (agent: AgentID, report: UInt64)?
  /// A report of which some turns have arrived.
  private var partial: (report: Report, turns: Set<Int>)?

  /// The newest report at or before `time`.
  func report(by time: LivenessTable.Instant) -> Report? {
    if let newest, newest.time <= time { return newest }
    return earlier.flatMap { $0.time <= time ? $0 : nil }
  }

  /// Whether the node is suspect in the log of a shard.
  func isSuspect(in shard: ShardKey) -> Bool {
    fallenFrom[newest?.progress.shards[shard] == nil ? .common : .own(shard)] != nil
  }

  /// - Parameter node: The node in the catalog.
  func observation(of node: NodeDescriptor, age: Duration) -> NodeObservation {
    var observed = NodeObservation(age: age, fallenFrom: fallenFrom)
    for (log, gone) in missing where gone.isExpected { observed.expected[log] = gone.position }
    guard let newest else { return observed }
    let isCurrent = !node.isLive || node.registration == newest.registration
    if isCurrent || newest.hasFollowers { observed.progress = newest.progress }
    if !isCurrent { observed.expectReportAgain() }
    return observed
  }

  /// Ends the suspicion in a log.
  mutating func trust(_ log: ReplicatedLog) {
    fallenFrom[log] = nil
    earlier = nil
  }

  /// Forgets a replica that was removed. The next one on this node begins empty.
  mutating func forget(_ shard: ShardKey) {
    guard newest?.progress.shards[shard] != nil || missing[.own(shard)] != nil else { return }
    newest?.progress.shards[shard] = nil
    missing[.own(shard)] = nil
    fallenFrom.shards[shard] = nil
  }
}

// MARK: - Heartbeats

extension NodeReports {
  /// - Parameter state: The catalog when the heartbeat arrived, if it is known.
  /// - Returns: nil if the heartbeat is late, or its report is not complete yet.
  mutating func add(
    _ heartbeat: Heartbeat, as registration: NodeRegistration, at time: LivenessTable.Instant,
    in state: ClusterSnapshot?
  ) -> News? {
    let part = Report(
      progress: heartbeat.progress, time: time, registration: registration,
      epoch: state?.placementEpoch)
    guard var report = complete(part, heartbeat.turn) else { return nil }
    let counts = state?.replicaCounts(on: heartbeat.node) ?? ReplicaCounts()
    report.hasFollowers =
      report.progress.applied != nil
      || report.progress.shards.count > counts.leaders + counts.learners
      || (counts.followers == 0 && newest?.hasFollowers == true)
    let news = compare(report) { log in
      guard case .own(let shard) = log, let state else { return .follower }
      return state.shard(shard)?.placement(on: heartbeat.node)?.role
    }
    earlier = newest?.registration == registration ? newest : nil
    newest = report
    fallenFrom.forEachPosition { log, before in
      if let position = report.progress[log], position >= before { trust(log) }
    }
    return news
  }

  /// The whole report, once all its turns are there. It is as old as the first of them.
  private mutating func complete(_ part: Report, _ turn: ReportTurn) -> Report? {
    let agent = part.registration.agent
    if turn.report == 0 {
      return newest?.time ?? part.time > part.time ? nil : part
    }
    if let counted, counted.agent == agent, turn.report < counted.report { return nil }
    if counted?.agent != agent || counted?.report != turn.report { partial = nil }
    counted = (agent, turn.report)
    var (report, turns) = partial.take() ?? (part, [])
    if !turns.isEmpty { report.progress.shards.merge(part.progress.shards) { $1 } }
    report.registration = part.registration
    turns.insert(turn.index)
    guard turns.count < turn.count else { return report }
    partial = (report, turns)
    return nil
  }

  /// Notes the positions that have fallen or are missing.
  ///
  /// - Parameter role: The role of the node's replica of a log; nil if it has none.
  private mutating func compare(_ report: Report, role: (ReplicatedLog) -> ReplicaRole?) -> News {
    let last = newest
    let isBack = last?.registration != report.registration
    var news = News()
    news.hasNewPosition = isBack || report.progress.shards.count > last?.progress.shards.count ?? 0
    func note(_ log: ReplicatedLog, _ position: ApplyPosition, after before: ApplyPosition) {
      if before == ApplyPosition(0), position > before { news.hasNewPosition = true }
      guard position < before else { return }
      if fallenFrom[log] == nil { news.hasFallen = true }
      fallenFrom[log] = max(before, fallenFrom[log] ?? before)
    }
    func drop(_ log: ReplicatedLog) { (missing[log], fallenFrom[log]) = (nil, nil) }
    for (log, gone) in missing {
      if let position = report.progress[log] {
        missing[log] = nil
        news.hasNewPosition = true
        note(log, position, after: gone.position)
      } else if report.time > gone.until, role(log) != .leader {
        drop(log)
      }
    }
    last?.progress.forEachPosition { log, before in
      if let position = report.progress[log] { return note(log, position, after: before) }
      guard let role = role(log) else { return drop(log) }
      let isExpected = isBack && last?.hasFollowers == true
      let isUnreported = role == .follower && !isBack && !report.hasFollowers
      guard !isUnreported || fallenFrom[log] != nil else { return }
      missing[log] = Missing(
        position: before, until: report.time + (isUnreported ? Self.shortMemory : Self.memory),
        isExpected: isExpected)
    }
    return news
  }
}
