package import AionCatalog
import AionLog
package import AionModel
import AionRaft

// A lone member on a copy of its directory has nobody to tell it what the original has written
// since. Until it has skipped those indexes it serves reads, but does not lead and appends nothing.

extension Node {
  /// Whether the directory is a copy, and writes are refused until `skip` has succeeded.
  package var isSkipDue: Bool { log.isSkipDue }
}

extension Node where Machine == ClusterState {
  /// Tells the readers of the state that it may lack writes, until `skip` has succeeded.
  package func markStateOfCopy() {
    guard log.isSkipDue else { return }
    var state = machine.view
    state.awaitsSkip = true
    machine.replace(by: state)
  }

  /// Goes on above every index that the original can have given out (`ClusterSnapshot.skipped`),
  /// and becomes the leader. It blocks while it writes a snapshot. Call it after `start`.
  ///
  /// - Parameter wait: Blocks until a time, which is at most a second after `now`.
  /// - Returns: The state after the skip.
  /// - Throws: Why the skip is still due. Writes get the same error until the next attempt.
  @discardableResult
  package mutating func skip(
    at now: WallTime, wait: (_ until: WallTime) -> Void, effects: inout Effects<Machine>
  ) throws(ClusterError) -> ClusterSnapshot {
    guard log.isSkipDue else { return machine.view }
    do throws(ClusterError) {
      try applyWholeLog(effects: &effects)
      let state = try machine.view.skipped(at: now, lastWrite: lastWrite)
      // The next copy that is put back must not choose the same second.
      wait(now.later(by: .seconds(1)))
      try goOn(from: state, at: now, effects: &effects)
    } catch {
      skipRefusal = error
      throw error
    }
    campaignIfAlone()
    advance(effects: &effects)
    return machine.view
  }

  /// `start` has stopped before a change of the membership whose commit is not stored.
  private mutating func applyWholeLog(effects: inout Effects<Machine>) throws(ClusterError) {
    if fault == nil, applied < log.last.index {
      try? raft.step(.campaign)
      advance(effects: &effects)
    }
    if let fault { throw .storageFailed(path: path, reason: "\(fault)") }
    guard applied == log.last.index, saveGroup(effects: &effects) else {
      throw .diskFull(path: path)
    }
  }

  private mutating func goOn(
    from state: ClusterSnapshot, at now: WallTime, effects: inout Effects<Machine>
  ) throws(ClusterError) {
    let position = LogPosition(term: max(log.hardState.term, 1), index: state.applied)
    let metadata = SnapshotMetadata(position: position, membership: raft.membership)
    do throws(LogFault) {
      try log.skip(to: position, at: now) { [snapshots] () throws(LogFault) in
        try ClusterState.write(state, metadata, to: snapshots, now: now)
      }
    } catch {
      if error.isPassing { shortage = error } else { fail(.log(error), effects: &effects) }
      throw ClusterError(error, at: path)
    }
    do throws(RaftStartError) {
      raft = try RaftCore(
        id: raft.id, options: options.raft, seed: generator.next(), snapshot: metadata,
        hardState: log.hardState)
    } catch {
      preconditionFailure("a core does not start after the snapshot \(metadata): \(error)")
    }
    group.settle(at: log.group?.place)
    unsavedHardState = nil
    machine.replace(by: state)
    applied = position.index
    sizeSinceSnapshot = .zero
    sizeBeforeAttempt = .zero
    sizeBeforeInterim = .zero
    effects.installed = applied
  }
}
