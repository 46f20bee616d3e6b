package import AionModel
import AionWire

/// The replicated state machine. It applies the commands of the log in order, with the same effect
/// on every member.
///
/// Members exchange only the log, and a restart replays it. So two states that have applied the
/// same entries must be equal, byte for byte. That is why applying uses no clock, no random numbers
/// and no environment, and why ids and versions come from counters in the state or from the entry's
/// index.
///
/// A command is checked here, when it is applied, because only now is its place among the others
/// known. If entries 8 and 9 both create the database `shop`, every member applies 8 and refuses 9.
/// A refused command changes nothing, and neither do the other commands of its batch. The rules are
/// in Docs/Reference/Semantics.md.
package struct ClusterState: Sendable {
  /// The current state. While a copy of it exists, a change copies the tree nodes that it touches.
  package internal(set) var snapshot: ClusterSnapshot

  var effects = Effects()
  /// Apart from `effects`, so that a batch without indexes need not reset it.
  var indexEffects = IndexEffects()
  /// A buffer for encoding records into the digest. It is reused to save allocations.
  var scratch = WireWriter(reservingCapacity: 512)

  /// The kinds of changes that the current batch has made so far.
  struct Effects {
    var changedRecords = false
    var changedCatalog = false
    var changedPlacement = false
    var checkedEntries = 0
    var draft = SummaryDraft()
  }

  /// What the last batch has changed.
  package var lastSummary: ChangeSummary { effects.draft.summary }

  /// - Parameter snapshot: The initial state; by default an empty one.
  package init(_ snapshot: ClusterSnapshot = ClusterSnapshot()) {
    self.snapshot = snapshot
    if snapshot.shardRemovals == nil {
      self.snapshot.shardRemovals = ShardRemovals(after: snapshot.catalogVersion)
    }
    if snapshot.assignmentVersions == nil { noteChange(in: .all) }
  }

  /// Applies the entry at `index`.
  ///
  /// - Returns: The outcomes of the commands, or the refusal of the whole batch.
  /// - Precondition: `index` is above every index applied so far.
  @discardableResult
  package mutating func apply(
    _ batch: CommandBatch, at index: LogIndex
  ) -> BatchOutcome {
    advance(to: index)
    guard let stamp = batch.stamp else { return execute(batch, at: index) }
    return applyOnce(batch, stamp, at: index)
  }

  /// Whether the last batch changed the state. A refused batch with a stamp can change it, too,
  /// because its session stores the refusal. A duplicate changes nothing.
  package var wasChanged: Bool { effects.changedRecords }

  /// The index of the entry that is being applied.
  var index: LogIndex { snapshot.applied }

  /// Applies a batch without regard to its stamp.
  mutating func execute(_ batch: CommandBatch, at index: LogIndex) -> BatchOutcome {
    effects = Effects()
    do throws(ClusterError) {
      if !batch.commands.isEmpty, case .applyOnce(let key, let fingerprint) = batch.commands[0] {
        return .success(try execute(batch, once: ApplyOnce(key: key, fingerprint: fingerprint)))
      }
      if !batch.commands.isEmpty,
        case .claimKey(let key, let fingerprint, let owner, let index) = batch.commands[0]
      {
        let claim = ClaimKey(
          key: key, fingerprint: fingerprint, owner: owner, expiredThrough: index)
        return .success(try execute(batch, claiming: claim))
      }
      try checkPreconditions(of: batch)
      return .success(try applyCommands(batch, at: index))
    } catch {
      effects = Effects()
      return .failure(error)
    }
  }

  /// Records that the state includes the entry at `index`.
  ///
  /// - Precondition: `index` is above every index applied so far.
  package mutating func advance(to index: LogIndex) {
    precondition(index > snapshot.applied, "\(index) was applied: at \(snapshot.applied)")
    snapshot.applied = index
  }

  func checkPreconditions(of batch: CommandBatch) throws(ClusterError) {
    let count = batch.commands.count
    guard count <= Limits.commandsPerBatch else {
      throw .limitExceeded(.commandsPerBatch, asked: count, allowed: Limits.commandsPerBatch)
    }
    if let expected = batch.expectedCatalogVersion, expected != snapshot.catalogVersion {
      throw .preconditionFailed(
        .catalogVersion(expected: expected, current: snapshot.catalogVersion))
    }
    if let expected = batch.expectedPlacementEpoch, expected != snapshot.placementEpoch {
      throw .preconditionFailed(
        .placementEpoch(expected: expected, current: snapshot.placementEpoch))
    }
  }

  mutating func applyCommands(
    _ batch: CommandBatch, at index: LogIndex
  ) throws(ClusterError) -> Applied {
    effects.draft.commandCount = batch.commands.count
    let outcomes =
      snapshot.mayRefuseForIndexes(batch.commands)
      ? try outcomesWithIndexes(of: batch.commands) : try outcomes(of: batch.commands)
    if effects.changedCatalog { snapshot.catalogVersion = CatalogVersion(index) }
    if effects.changedPlacement { snapshot.placementEpoch = PlacementEpoch(index) }
    return Applied(
      index: index, catalogVersion: snapshot.catalogVersion,
      placementEpoch: snapshot.placementEpoch, outcomes: outcomes,
      hasChanges: effects.changedRecords)
  }

  private mutating func outcomes(of commands: [Command]) throws(ClusterError) -> [CommandOutcome] {
    // A command makes all its checks before it changes anything. So only a batch of several
    // commands can fail halfway.
    if commands.count == 1 {
      let outcome = try commands[0].accept(Applying.self, &self)
      return if case .done = outcome { Self.done } else { [outcome] }
    }
    // While a copy exists, each change copies its path of the tree.
    var before = snapshot.mayRefuseHalfway(commands) ? snapshot : nil
    var outcomes: [CommandOutcome] = []
    outcomes.reserveCapacity(commands.count)
    do throws(ClusterError) {
      for command in commands { outcomes.append(try command.accept(Applying.self, &self)) }
    } catch {
      guard let before else {
        precondition(commands[outcomes.count].isCondition, "a proven write is refused: \(error)")
        throw error
      }
      rollBack(to: before)
      throw error
    }
    if let count = before?.keyCount, count > snapshot.keyCount + Self.mostRewrittenKeys {
      releaseElsewhere(before.take())
    }
    return outcomes
  }

  /// Indexes are checked after the last command, so even a lone command must be rolled back.
  @inline(never)
  private mutating func outcomesWithIndexes(
    of commands: [Command]
  ) throws(ClusterError) -> [CommandOutcome] {
    indexEffects = IndexEffects()
    defer { indexEffects = IndexEffects() }
    let before = snapshot
    do throws(ClusterError) {
      let outcomes = try commands.map { command throws(ClusterError) in
        let outcome = try command.accept(Applying.self, &self)
        if snapshot.featureLevel >= .guardsIndexes { try checkIndexChanges() }
        return outcome
      }
      try checkIndexes(since: before.metadataLength)
      let lost =
        before.keyCount + before.indexEntries.count - snapshot.keyCount
        - snapshot.indexEntries.count
      if lost > Self.mostRewrittenKeys { releaseElsewhere(before) }
      return outcomes
    } catch {
      rollBack(to: before)
      throw error
    }
  }

  private mutating func rollBack(to before: ClusterSnapshot) {
    let checked = snapshot.checkedEntryTotal
    snapshot = before
    snapshot.checkedEntryTotal = checked
  }

  /// The usual outcomes, allocated once.
  static let done: [CommandOutcome] = [.done]
}

private enum Applying: CommandVisitor {
  static func visit(
    _ command: some CatalogCommand, _ state: inout ClusterState
  ) throws(ClusterError) -> CommandOutcome {
    try state.requireFeatureLevel(command.levels.needed)
    return try command.apply(to: &state)
  }
}
