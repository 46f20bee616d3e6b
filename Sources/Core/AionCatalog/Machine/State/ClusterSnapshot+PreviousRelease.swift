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
  /// The change in a form that a client of this level can apply, if there is one.
  package func readable(at level: FeatureLevel) -> Change {
    guard level < .newest else { return self }
    switch outcome {
    case .failure(let refusal):
      // Its copy checks indexes by the rules of level 8, and might apply the batch.
      let isOfIndexes = Refusals.notIndexable ~= refusal || refusal.isOfTooManyRows
      return isOfIndexes || batch.levels.known > level ? plainRefusal : self
    case .success(var applied):
      guard batch.commands.count == 1, case .dropUnfinishedIndex(let index) = batch.commands[0]
      else { return self }
      var change = self
      change.batch.commands = applied.hasChanges ? [.dropIndex(index)] : []
      if !applied.hasChanges { applied.outcomes = [] }
      change.outcome = .success(applied)
      return change
    }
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
    return !wasSkippedForKey && readable(at: level).batch.levels.known <= level
  }

  private var wasSkippedForKey: Bool {
    guard batch.commands.first?.idempotencyKey != nil else { return false }
    switch outcome {
    case .success(let applied): return applied.index != index
    case .failure(let refusal): return Refusals.keyReused ~= refusal
    }
  }
}
