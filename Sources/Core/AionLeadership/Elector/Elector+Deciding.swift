package import AionCatalog
package import AionModel

/// A learner of a hosted shard, by its last report.
package struct HostedLearner: Sendable {
  package let shard: ShardKey
  package let node: NodeID
  package let offset: UInt64
  package let isCaughtUp: Bool
}

extension Elector {
  /// The time between two looks at all shards that are not at rest.
  package static let reviewInterval = Duration.milliseconds(100)
  /// The most steps in one log entry.
  private static let stepLimit = 4_096

  /// The commands for the next log entry. Call it again once that is applied or has failed.
  package mutating func takeCommands(at now: Instant) -> [Command] {
    guard !state.awaitsConfirmation else {
      dirty = []
      return []
    }
    var commands: [Command] = []
    let isReview = now - lastReview >= Self.reviewInterval
    if isReview {
      lastReview = now
      commands = reviewStops(at: now)
      dirty.formUnion(books.keys)
    }
    var choice = LeaderRanking(state, settings: settings)
    var unjudged = dirty.sorted()[...]
    // A judgement holds a copy of the elector, so a change beside it would copy all of `books`.
    var failures: [(shard: ShardKey, node: NodeID)] = []
    var settled: [ShardKey] = []
    while commands.count < Self.stepLimit, let key = unjudged.popFirst() {
      guard let judge = judge(of: key, at: now) else { continue }
      switch judge.verdict(choosing: &choice) {
      case .step(let action):
        commands.append(.advanceShard(ShardStep(action, of: key, at: judge.shard.record.revision)))
        if judge.leaderProblem != nil { failures.append((key, judge.shard.leader.node)) }
      case .rest where isReview && !needsBook(judge.shard) && !judge.hasProblems:
        settled.append(key)
      case .rest, .wait: break
      }
    }
    dirty = Set(unjudged)
    for (key, node) in failures { books[key]?.failure = (node, now) }
    for key in settled { books[key] = nil }
    return commands
  }

  func judge(of key: ShardKey, at now: Instant) -> ShardJudgement? {
    guard let shard = state.hostedShard(key) else { return nil }
    let book = books[key] ?? ShardBook(revision: shard.record.revision, at: now)
    return ShardJudgement(shard: shard, book: book, elector: self, now: now)
  }

  /// What a hosted shard waits for, and what its engines have said, in words.
  package func explanation(of key: ShardKey, at now: Instant) -> [String] {
    guard let judge = judge(of: key, at: now) else { return [] }
    if state.awaitsConfirmation { return [Refusals.unconfirmed(()).message] }
    var lines = judge.shard.record.isBusy ? [judge.shard.record.words] : []
    var choice = LeaderRanking(state, settings: settings)
    if case .wait(let cause) = judge.verdict(choosing: &choice) {
      lines.append("it waits \(cause)")
    }
    for heard in judge.book.reports.sorted(by: { $0.node < $1.node }) {
      guard let problem = heard.report.problem else { continue }
      let verb = heard.report.position == nil ? "has failed" : "declines to lead"
      lines.append("the engine on \(heard.node) \(verb): \(problem)")
    }
    return lines
  }

  /// The last reported position of a replica; nil for a shard at rest.
  package func position(of key: ShardKey, on node: NodeID) -> ReplicaPosition? {
    books[key]?[node]?.report.position
  }

  /// The learners on nodes that run their hosts, of shards whose leaders report.
  package func learners(at now: Instant) -> [HostedLearner] {
    books.keys.flatMap { key -> [HostedLearner] in
      guard let judge = judge(of: key, at: now), judge.book.mark(at: now) != nil else { return [] }
      return judge.shard.learners.filter { state.hostProcess(of: $0.node) != nil }.map {
        HostedLearner(
          shard: key, node: $0.node, offset: judge.report(of: $0)?.position?.offset ?? 0,
          isCaughtUp: judge.isCaughtUp($0))
      }
    }
  }
}

/// Breaks ties between replicas that may lead.
struct LeaderRanking {
  private let state: ClusterSnapshot
  private let settings: ReplicaPlacementPolicy
  private var rules: (table: TableKey, policy: ReplicaPlacementPolicy)?
  /// The shards that each node has been chosen for, and does not lead yet.
  private var chosen: [NodeID: Int] = [:]

  init(_ state: ClusterSnapshot, settings: ReplicaPlacementPolicy) {
    (self.state, self.settings) = (state, settings)
  }

  /// Nodes that stay come first, then the lease preferences decide, then the number of leaders.
  mutating func best(
    of nodes: [NodeID], for table: TableKey, isLeaving: (NodeID) -> Bool
  ) -> NodeID? {
    guard nodes.count > 1 else { return note(nodes.first) }
    if rules?.table != table {
      rules = (table, settings.overridden(by: state.policy(of: .table(table)), in: state))
    }
    let policy = rules?.policy ?? settings
    func rank(_ node: NodeID) -> (Int, Int, Int, NodeID) {
      (
        isLeaving(node) ? 2 : state.node(node)?.isDraining == true ? 1 : 0,
        policy.leasePreferences.firstIndex { policy.satisfies($0, on: node) } ?? .max,
        state.replicaCounts(on: node).leaders + chosen[node, default: 0], node
      )
    }
    let best = nodes.min { rank($0) < rank($1) }
    return note(best)
  }

  private mutating func note(_ node: NodeID?) -> NodeID? {
    if let node { chosen[node, default: 0] += 1 }
    return node
  }
}
