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
  /// The change with the commands that the control plane has replaced by those of a higher level.
  package func readable(at level: FeatureLevel) -> Change {
    guard level < .newest else { return self }
    var change = self
    for (place, command) in batch.commands.enumerated() where command.levels.known > level {
      if case .claimKey(let key, let fingerprint, _, _) = command {
        change.batch.commands[place] = .applyOnce(key: key, fingerprint: fingerprint)
      } else if case .dropHidingKeys(let id, let until) = command, case .success = outcome {
        change.batch.commands[place] = .dropKeeping(.database(id), until: until)
      }
    }
    return change
  }

  /// Whether a client that knows feature levels up to `level` can apply `readable(at:)`. If not, it
  /// has to fetch the complete state again.
  ///
  /// - Parameter state: One that includes the change.
  package func canBeFollowed(knowing level: FeatureLevel, in state: ClusterSnapshot) -> Bool {
    guard state.featureLevel > level else { return batch.levels.known <= level }
    // The client may lack the idempotency key, or the keys of the database that come back.
    return !wasSkippedForKey && !batch.commands.contains(where: \.undropsDatabase)
      && readable(at: level).batch.levels.known <= level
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
  fileprivate var undropsDatabase: Bool {
    if case .undrop(.database, _) = self { true } else { false }
  }
}
