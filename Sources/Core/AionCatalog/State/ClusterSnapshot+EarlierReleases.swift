package import AionModel

// What a client of an earlier release gets. It finds a key's shard by the hash modulo the number of
// shards, so it must never see a shard that owns a range.

extension ClusterSnapshot {
  /// The state for a reader that knows feature levels up to `level`. An earlier release skips the
  /// records and the level that it does not know, and would then compute another digest.
  package func readable(at level: FeatureLevel) -> ClusterSnapshot {
    guard featureLevel > level else { return self }
    var state = ClusterState(level < .hasRandomSessions ? withoutRandomSessions : self)
    if level < TableDescriptor.kind.level { state.hideTablesOfRanges() }
    for records in Self.recordKinds where records.kind.level > level { state.removeAll(records) }
    if level < .keepsCopies { state.hideFieldsOfLevel3() }
    if level < .setsRoom { state.hideRoom() }
    state.snapshot.featureLevel = level
    return state.snapshot
  }

  /// Releases before 0.7.0 refuse a state with a session above its counter.
  package var withoutRandomSessions: ClusterSnapshot {
    var state = ClusterState(self)
    for (id, _) in sessionRecords.elements where id.isRandom { state.closeSession(id) }
    return state.snapshot
  }
}

extension ClusterState {
  fileprivate mutating func hideFieldsOfLevel3() {
    for (_, stored) in snapshot.leadershipRecords.elements where stored.record.guards != .init() {
      var record = stored.record
      record.guards = .init()
      put(record)
    }
    for (_, stored) in snapshot.hostRecords.elements {
      var host = stored.record
      host.details = .init()
      put(host)
    }
    for (_, stored) in snapshot.clusterRecords.elements {
      var cluster = stored.record
      cluster.restored = .zero
      cluster.isBehindHosts = false
      cluster.barredNodes = []
      put(cluster)
    }
  }

  fileprivate mutating func hideRoom() {
    guard snapshot.metadataRoom != Limits.metadataLength else { return }
    var cluster = snapshot.cluster
    cluster.metadataRoom = Limits.metadataLength
    put(cluster)
  }

  fileprivate mutating func hideTablesOfRanges() {
    for (key, table) in snapshot.tableRecords.elements where table.record.routing != .modulo {
      remove(snapshot.run(of: key))
    }
    // An earlier release refuses a state with an outcome that it does not know.
    for (key, reply) in snapshot.sessionReplies.elements {
      guard case .success(var applied) = reply.record.outcome,
        applied.outcomes.contains(where: \.isOfTables)
      else { continue }
      applied.outcomes = applied.outcomes.map { $0.isOfTables ? .done : $0 }
      put(SessionReply(.success(applied), key: key))
    }
  }
}

extension Command {
  fileprivate var undropsDatabase: Bool {
    if case .undrop(.database, _) = self { true } else { false }
  }

  /// Each new leader logs one, which must not make all earlier clients fetch the whole state.
  fileprivate var onlyGuardsAgainstRollbacks: Bool {
    guard case .reconcile(let step) = self else { return false }
    return step.level == .seesRollbacks && step.subjects.movesNoVersion
  }
}

extension CommandOutcome {
  fileprivate var isOfTables: Bool {
    switch self {
    case .createdTable, .split: true
    case .done, .created, .began, .allocated, .decided, .opened: false
    }
  }
}

extension Change {
  /// What a client that follows changes gets in place of one.
  package enum Delivery: Sendable {
    case change
    /// It concerns nothing that the client knows.
    case nothing
    /// The client has to fetch the complete state again.
    case state
  }

  /// The change as a client gets it that knows feature levels up to `level`. A condition that has
  /// held has no effect, so such a client need not know it. Nor has it the random sessions.
  package func readable(at level: FeatureLevel) -> Change {
    if level < .timesKeys, case .claimKey(let key, let fingerprint, _, _)? = batch.commands.first {
      var change = self
      change.batch.commands[0] = .applyOnce(key: key, fingerprint: fingerprint)
      return change.readable(at: level)
    }
    if level < .hidesKeys, case .success = outcome {
      for case (let place, .dropHidingKeys(let id, let until)) in batch.commands.enumerated() {
        var change = self
        change.batch.commands[place] = .dropKeeping(.database(id), until: until)
        return change.readable(at: level)
      }
    }
    func isHidden(_ command: Command) -> Bool {
      if case .check(let condition) = command { return level < condition.level }
      return command.isOfRandomSession
    }
    guard level < .hasRandomSessions, case .success(var applied) = outcome else { return self }
    var change = self
    if batch.stamp?.session.isRandom == true { change.batch.stamp = nil }
    guard batch.commands.contains(where: isHidden) else { return change }
    applied.outcomes = zip(batch.commands, applied.outcomes).filter { !isHidden($0.0) }.map(\.1)
    change.batch.commands.removeAll(where: isHidden)
    change.outcome = .success(applied)
    return change
  }

  /// - Parameter state: One that includes the change.
  /// - Returns: For `change`, the client gets `readable(at:)`.
  package func delivery(knowing level: FeatureLevel, in state: ClusterSnapshot) -> Delivery {
    if level < .timesKeys, level >= .hasRandomSessions, state.featureLevel >= .timesKeys,
      wasSkippedForKey
    {
      // The client may lack that key, and would apply the batch again.
      return .state
    }
    if level < .hidesKeys, state.featureLevel >= .hidesKeys,
      batch.commands.contains(where: \.undropsDatabase)
    {
      // The client may lack the keys that come back.
      return .state
    }
    // After a conflict, only the session of its author has changed.
    if level < .checksConditions, outcome.ofCommand(at: 0) == nil,
      batch.levels.needed >= .checksConditions
    {
      return .nothing
    }
    if level < .hasRandomSessions, changesOnlyRandomSessions { return .nothing }
    return readable(at: level).deliveryOfWrites(knowing: level, in: state)
  }

  private var wasSkippedForKey: Bool {
    guard batch.commands.first?.idempotencyKey != nil else { return false }
    switch outcome {
    case .success(let applied): return applied.index != index
    case .failure(let refusal): return Refusals.keyReused ~= refusal
    }
  }

  private var changesOnlyRandomSessions: Bool {
    if !batch.commands.isEmpty, batch.commands.allSatisfy(\.isOfRandomSession) { return true }
    guard batch.stamp?.session.isRandom == true else { return false }
    // A batch that `applyOnce` has skipped has the outcome of the earlier one.
    return outcome.ofCommand(at: 0) == nil || (try? outcome.get())?.index != index
  }

  private func deliveryOfWrites(knowing level: FeatureLevel, in state: ClusterSnapshot) -> Delivery
  {
    guard level < TableDescriptor.kind.level, state.featureLevel >= TableDescriptor.kind.level
    else {
      if level < .seesRollbacks, batch.commands.first?.onlyGuardsAgainstRollbacks == true,
        batch.commands.allSatisfy(\.onlyGuardsAgainstRollbacks)
      {
        return .nothing
      }
      let mayDiffer = level < .keepsCopies && index <= state.lastLaterRule
      return batch.levels.known > level || mayDiffer ? .state : .change
    }
    // The client would carry out a command that only the record of a table forbids.
    if case .failure = outcome { return .nothing }
    let subjects = batch.commands.map(\.subjects)
    if batch.levels.known > level {
      return subjects.allSatisfy(\.movesNoVersion) ? .nothing : .state
    }
    // If the table is gone by now, the client misses the shard, and fetches the state by itself.
    return subjects.contains { $0.changedShard.map { state.hasRanges($0.table) } ?? false }
      ? .state : .change
  }
}
