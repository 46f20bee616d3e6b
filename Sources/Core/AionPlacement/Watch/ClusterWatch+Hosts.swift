package import AionCatalog
import AionLeadership
package import AionModel

extension ClusterWatch {

  /// As `respond(to:arrival:in:)` for a heartbeat.
  ///
  /// - Throws: As `HostAdmission.check`.
  mutating func respond(
    to request: HostRequest, arrival: Supervisor.Arrival,
    in state: ClusterSnapshot, now: Instant
  ) throws(ClusterError) -> Response {
    if let first = try HostAdmission(of: request, to: state, by: elector).check() {
      return .propose([first])
    }
    var heartbeat = request.heartbeat
    // The node may have joined after the backup was made.
    let isOfOldGroup =
      request.inventory != nil && request.known > .zero && request.known < state.cluster.restored
    if state.awaitsConfirmation || isOfOldGroup, state.node(request.node) == nil {
      heartbeat.registration = nil
    }
    var introduction: [Command] { [request.introduction(in: state)] + elector.founding(of: state) }
    switch respond(to: heartbeat, arrival: arrival, in: state) {
    case .retry: return .retry
    case .propose(let commands):
      return .propose(heartbeat.isGoodbye ? commands : commands + introduction)
    case .answer(let answer):
      guard case .live = answer.standing,
        let registration = answer.registration.map(Registration.init(at:))
      else {
        return .answer(answer)
      }
      guard state.hostProcess(of: request.node) == registration,
        state.host(of: request.node)?.details.traits == request.traits
      else {
        return .propose(introduction)
      }

      elector.handle(request, as: registration, arrival: arrival.time, now: now)
      if !request.sizes.isEmpty || space.known.sheddingNodes.contains(request.node) {
        followShards(in: state)
      }
      if space.note(request, of: registration, in: state, at: lookedAt) { makePassDue() }
      return .answer(answer)
    }
  }
}

extension ClusterWatch {
  func admits(_ request: HostRequest, in state: ClusterSnapshot) -> Bool {
    (try? HostAdmission(of: request, to: state, by: elector).check() == nil) == true
  }

  /// As `Elector.answer`.
  func answer(
    to request: HostRequest, with heartbeat: HeartbeatAnswer, in state: ClusterSnapshot
  ) -> AnswerDraft? {
    var draft = elector.answer(to: request, with: heartbeat)
    draft?.answer.wantsSizes = request.space != nil && space.wantsSizes(of: request.node, in: state)
    return draft
  }
}

// MARK: - Progress, in words

extension ClusterWatch {
  /// The stage of a shard's change and what it waits for, or else its first problem.
  package func stage(of key: ShardKey, at now: Instant) -> String? {
    elector.findings(about: key, at: now)?.conditions.first?.text
  }

  package func activities(of key: ShardKey, at now: Instant) -> [String] {
    elector.activities(of: key, at: now)
  }

  package func activity(near node: NodeID, at now: Instant) -> String? {
    elector.activity(near: node, at: now)
  }
}

extension ClusterSnapshot {
  /// The command that carries out a plan: at once, or in steps if the shard is hosted.
  package func command(
    placing key: ShardKey, on placements: [ShardPlacement], expecting expected: [ShardPlacement]
  ) -> Command {
    leadership(of: key.table) == .recorded
      ? .updatePlacement(key, to: placements, expecting: expected)
      : .changeShard(key, to: .placements(placements), expecting: expected)
  }

  /// Whether planners must leave a hosted shard alone: it is changing, waits for its failover, has
  /// a replica on a node with a reserved stop, or has an unknown policy.
  func isClosedToPlanners(_ shard: ShardDescriptor) -> Bool {
    isClosedToPlanners(shard, isLive: isLive) { host(of: $0)?.stop != nil }
  }

  /// Faster than a question about each shard.
  func openToPlanners(among shards: [ShardDescriptor]) -> [ShardDescriptor] {
    let live = Set(liveNodes().map(\.id))
    let stopping = Set(stoppingNodes())
    return shards.filter {
      !isClosedToPlanners($0, isLive: live.contains, isStopping: stopping.contains)
    }
  }

  private func isClosedToPlanners(
    _ shard: ShardDescriptor, isLive: (NodeID) -> Bool, isStopping: (NodeID) -> Bool
  ) -> Bool {
    guard leadership(of: shard.key.table) != .recorded else { return false }
    if let record = leadershipRecords[shard.key]?.record, record.isBusy || record.home != nil {
      return true
    }
    return awaitsConfirmation || shard.leader.map { !isLive($0.node) } ?? true
      || shard.placements.contains { isStopping($0.node) } || hasUnknownPolicy(shard.key.table)
  }
}
