package import AionModel

// What a client of the previous release gets from a group at a higher feature level. Its cache
// applies each change to its own copy of the state, so it must get neither a record nor a command
// that it does not know.

extension ClusterSnapshot {
  /// The state for a reader that knows feature levels up to `level`. It would skip the other
  /// records, and then compute another digest.
  package func readable(at level: FeatureLevel) -> ClusterSnapshot {
    guard featureLevel > level else { return self }
    var state = ClusterState(self)
    for records in Self.recordKinds where records.kind.level > level { state.removeAll(records) }
    state.snapshot.featureLevel = level
    return state.snapshot
  }
}

extension Change {
  /// The change with commands that a client of this level knows, and that have the same effect on
  /// its keys. An addition becomes a put of its sum if it has given an expiry to a key that
  /// existed. Nil if the client need not get it at all.
  package func readable(at level: FeatureLevel) -> Change? {
    // Its copy has no indexes, and might apply the batch.
    if level < .keepsIndexes, case .failure(let refusal) = outcome, refusal.mayComeFromIndexes {
      return plainRefusal
    }
    guard batch.levels.known > level else { return self }
    guard case .success(var applied) = outcome else { return plainRefusal }
    let topics = Set(summary.topics)
    var change = self
    for (place, outcome) in zip(batch.commands.indices, applied.outcomes) {
      guard case .writes(.add(let addition)) = batch.commands[place].keys,
        let expiry = addition.storedExpiry, let sum = outcome.sum
      else { continue }
      let key = addition.key
      let isAboveQuota = topics.contains(.gainedExpiry(key, expiry, isAboveQuota: true))
      if isAboveQuota || topics.contains(.gainedExpiry(key, expiry, isAboveQuota: false)) {
        change.batch.commands[place] = .putExpiring(
          key.bytes, value: sum.json, in: key.database, expiry: expiry)
        applied.outcomes[place] = isAboveQuota ? .usedReserve : .done
      } else {
        change.batch.commands[place] = .addToMetadata(
          key.bytes, amount: addition.amount, in: key.database, atLeast: addition.least,
          atMost: addition.most, expiry: expiry)
      }
    }
    change.outcome = .success(applied)
    return change.withoutIndexes
  }

  /// A batch that changes an index beside other things keeps that command, because nothing tells
  /// whether the others have changed the state.
  private var withoutIndexes: Change? {
    guard case .success(var applied) = outcome, applied.outcomes.count == batch.commands.count
    else {
      return self
    }
    var change = self
    let isOfIndexes = batch.commands.allSatisfy { $0.isCondition || $0.changesIndex }
    for (place, command) in batch.commands.enumerated().reversed()
    where command.checksRows || isOfIndexes && command.changesIndex {
      change.batch.commands.remove(at: place)
      applied.outcomes.remove(at: place)
    }
    if isOfIndexes { applied.hasChanges = false }
    change.outcome = .success(applied)
    return isOfIndexes && batch.stamp == nil ? nil : change
  }

  /// Only the session has changed. Any batch that is refused does the same to it.
  private var plainRefusal: Change {
    let key = MetadataKey(database: .cluster, bytes: Array("refused".utf8))
    let never = StateCondition(.key(key, index: LogIndex(.max)))
    var change = self
    change.batch = CommandBatch([.check(never)], stamp: batch.stamp)
    change.outcome = .failure(Refusals.conditionFailed(never.words))
    return change
  }

  /// Whether a client that knows feature levels up to `level` can apply `readable(at:)`. If not,
  /// it has to fetch the complete state again.
  package func canBeFollowed(knowing level: FeatureLevel) -> Bool {
    guard batch.levels.known > level else { return true }
    // A repetition that has a stamp shows the outcomes of its first batch, and not what that did.
    return !wasSkippedForKey && readable(at: level)?.batch.levels.known ?? level <= level
  }

  private var wasSkippedForKey: Bool {
    guard batch.commands.first?.idempotencyKey != nil else { return false }
    switch outcome {
    case .success(let applied): return applied.index != index
    case .failure(let refusal): return Refusals.keyReused ~= refusal
    }
  }
}

extension Command {
  fileprivate var changesIndex: Bool { if case .changesIndex = keys { true } else { false } }

  fileprivate var checksRows: Bool {
    if case .check(let condition) = self, case .rows = condition.fact { true } else { false }
  }
}
