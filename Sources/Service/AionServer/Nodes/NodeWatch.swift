import AionCatalog
import AionCluster
import AionLeadership
import AionModel
import AionPlacement
import AionRPC
import Logging
import Synchronization

/// Runs a `ClusterWatch` while this process is the leader: gives it the time, the heartbeats and
/// the catalog, and proposes its decisions (Docs/Internals/Decisions/0020-liveness.md).
final class NodeWatch: Sendable {
  private struct State {
    var watch: ClusterWatch?
    /// The term to which the watch belongs.
    var term = Term.zero
    /// Ends the wait of each host's request for news.
    var held: [NodeID: AsyncStream<Void>.Continuation] = [:]
  }

  let meters = NodeMeters()
  /// Yields whenever a maintenance pass is due.
  let changes: AsyncStream<Void>
  private let changeSignal: AsyncStream<Void>.Continuation
  /// Yields whenever a hosted shard may have a step to take.
  let steps = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
  private let settings: NodeSettings
  private let rules: MaintenanceRules
  /// The setting that keeps this process from maintaining shards by itself; nil if there is none.
  let maintenanceOff: String?
  /// Nil if there is no PostgreSQL primary to ask.
  let standbys: (any StandbySource)?
  let logger: Logger
  private let state = Mutex(State())

  init(_ configuration: ServerConfiguration, logger: Logger) {
    let sharding = configuration.sharding
    settings = configuration.nodes
    standbys = configuration.standbys?(configuration.postgresStandbyLag, logger)
    var rules = sharding.rules
    // Only PostgreSQL can make a standby take writes.
    rules.keepsUnreportedLeaders = standbys != nil
    self.rules = rules
    maintenanceOff =
      [
        (sharding.isEnabled, ShardingKey.enabled.fileName),
        (sharding.autoRebalance, ShardingKey.autoRebalance.fileName),
        (configuration.maintenanceInterval != nil, "maintenance.interval"),
      ].first { !$0.0 }?.1
    self.logger = logger
    (changes, changeSignal) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
  }

  /// Starts a maintenance pass.
  func notifyChange() { changeSignal.yield() }

  private var newWatch: ClusterWatch {
    // A restored group counts its terms anew, so the term cannot tell the leaderships apart.
    ClusterWatch(
      rules, from: .now, longestLook: settings.lookInterval * 4, term: .random(in: 0...UInt64.max))
  }

  /// Finishes `signal` when the elector has news for the node, or a later request waits.
  func hold(_ signal: AsyncStream<Void>.Continuation, for node: NodeID) {
    state.withLock { $0.held.updateValue(signal, forKey: node) }?.finish()
  }

  /// Runs `body` with the watch of a leadership term. Each term begins with a new one. `body` must
  /// take the catalog's state itself, so that the watch never sees it go back.
  func withWatch<Answer: Sendable>(
    of leading: Leading, _ body: (inout ClusterWatch) -> Answer
  ) throws(ClusterError) -> Answer {
    let answer = state.withLock { state -> Answer? in
      // A call that has waited since an earlier term must not replace the watch of a later one.
      guard leading.term >= state.term else { return nil }
      if leading.term > state.term { state.watch = nil }
      state.term = leading.term
      var watch = state.watch.take() ?? newWatch
      defer {
        if watch.takePassDue() { notifyChange() }
        if watch.elector.hasNews { steps.continuation.yield() }
        for node in watch.elector.takeWoken() { state.held.removeValue(forKey: node)?.finish() }
        state.watch = watch
      }
      return body(&watch)
    }
    guard let answer else { throw .notLeader(leader: nil, address: nil) }
    return answer
  }

  /// A copy of the watch, and the catalog that it has just looked at. Work on a million shards must
  /// not hold the lock that every heartbeat needs.
  func current(under leading: Leading) throws(ClusterError) -> (ClusterWatch, ClusterSnapshot) {
    try withWatch(of: leading) { watch in
      let state = leading.plane.snapshot()
      watch.look(at: state, now: .now)
      return (watch, state)
    }
  }

  /// Discards the watch because this process is not the leader. Its content would be outdated for
  /// the next term.
  func forget() {
    state.withLock { state in
      for signal in state.held.values { signal.finish() }
      (state.watch, state.held) = (nil, [:])
    }
  }

  /// The watch as of its last look; an empty one while this process is not the leader.
  var latest: ClusterWatch { state.withLock { $0.watch } ?? newWatch }

  /// The current table; nil while this process is not the leader.
  var table: LivenessTable? { state.withLock { $0.watch?.table } }
}

// MARK: - Heartbeats

extension NodeWatch {
  /// Handles a heartbeat of an agent.
  ///
  /// - Throws: `notLeader`; `invalidName` and code 22023 for a node that cannot be registered; the
  ///   errors of a proposal.
  func handle(
    _ heartbeat: Heartbeat, under leading: Leading
  ) async throws(ClusterError) -> HeartbeatAnswer {
    let arrival = (time: ContinuousClock.now, state: leading.plane.snapshot())
    meters.heartbeats.add()
    // No other leader can have begun to measure the silence before the heartbeat arrived.
    try await leading.confirm()
    for _ in 0..<Self.attempts {
      let response = try withWatch(of: leading) {
        $0.respond(to: heartbeat, arrival: arrival, in: leading.plane.snapshot())
      }
      switch response {
      case .answer(let answer):
        switch answer.standing {
        case .live, .departed: break
        case .heldDown, .superseded, .removed: meters.hopelessHeartbeats.add()
        }
        return answer
      case .propose(let command):
        try await propose(CommandBatch(command), for: heartbeat, under: leading)
      case .retry: continue
      }
    }
    throw .keepsChanging(heartbeat.node)
  }

  /// One attempt for a change and one to check its result. More are needed only if others change
  /// the node at the same time.
  static var attempts: Int { 4 }

  /// Registers the node or, after a goodbye, marks it down.
  func propose(
    _ batch: CommandBatch, for heartbeat: Heartbeat, under leading: Leading
  ) async throws(ClusterError) {
    // A registered node keeps its time to live, even if the new leader's limits exclude it.
    if case .registerNode(_, _, _, let timeToLive, nil)? = batch.commands.first,
      !settings.allows(timeToLive)
    {
      throw .timeToLive("\(timeToLive)", allowed: settings.allowed)
    }
    do throws(ClusterError) {
      guard try await leading.plane.propose(batch).hasChanges else { return }
    } catch {
      // The node was removed meanwhile. The next attempt reports that.
      if case .unknownNode = error { return }
      throw error
    }
    guard heartbeat.isGoodbye else {
      meters.registrations.add()
      return logger.info(
        "node registered",
        metadata: ["node": "\(heartbeat.node)", "endpoint": "\(heartbeat.rpcEndpoint)"])
    }
    meters.departures.add()
    logger.info("node announced its shutdown", metadata: ["node": "\(heartbeat.node)"])
    notifyChange()
  }
}

extension ClusterError {
  static func keepsChanging(_ node: NodeID) -> ClusterError {
    .other(
      sqlState: "40001",
      message: "the registration of \(node) keeps changing; send another heartbeat")
  }
}

// MARK: - Silent nodes

extension NodeWatch {
  /// Marks down the nodes whose heartbeats have stopped.
  func look(under leading: Leading) async throws(ClusterError) {
    let (silent, lost) = try withWatch(of: leading) { watch in
      watch.look(at: leading.plane.snapshot(), now: .now)
      return (watch.takeSilent(at: .now), watch.takeLostRegistrations())
    }
    // If one is refused, its node was removed or this leadership is over.
    for registration in lost { _ = try? await leading.plane.propose(registration) }
    guard !silent.isEmpty else { return }
    await withTaskGroup(of: Void.self) { group in
      for node in silent { group.addTask { await self.expire(node, under: leading) } }
    }
    notifyChange()
  }

  private func expire(_ silent: SilentNode, under leading: Leading) async {
    do throws(ClusterError) {
      let applied = try await leading.plane.propose(
        .expireNode(silent.node, registration: silent.registration))
      if applied.hasChanges {
        meters.expirations.add()
        logger.warning("node is silent and was marked down", metadata: ["node": "\(silent.node)"])
      }
    } catch {
      logger.debug(
        "node not marked down", metadata: ["node": "\(silent.node)", "reason": "\(error.message)"])
      // If the change may still happen, the node stays marked as expiring. It comes back by
      // registering again.
      guard !error.leavesChangeOpen else { return }
      _ = try? withWatch(of: leading) { $0.settle(silent) }
    }
  }

  /// The remaining time of a lease if the agent of the leader's node reports here.
  ///
  /// - Parameter leading: Confirmed after the request arrived.
  func timeLeft(of lease: EpochLease, under leading: Leading) throws(ClusterError) -> Duration? {
    try withWatch(of: leading) { watch in
      if watch.table.timeLeft(of: lease.leader, at: .now) == nil {
        watch.look(at: leading.plane.snapshot(), now: .now)
      }
      return watch.table.timeLeft(of: lease.leader, at: .now)
    }
  }
}
