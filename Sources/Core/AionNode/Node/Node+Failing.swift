import AionLog
import AionModel
import AionRaft

extension Node {
  /// The path of the log, for messages.
  package var path: String { log.path }

  /// Handles a fault of the log. A full disk and a lack of file descriptors are temporary. Any
  /// other fault ends the writing for good.
  ///
  /// - Parameter output: The output that could not be written. If none of its entries was sent,
  ///   they are dropped. Otherwise other members may have copies of them.
  mutating func fail(
    _ fault: LogFault, writing output: Output, effects: inout Effects<Machine>
  ) {
    guard fault.isPassing else { return fail(.log(fault), effects: &effects) }
    if shortage == nil { effects.warnings.append(fault) }
    shortage = fault
    // Entries may have been applied since that copy, if the core did not need the snapshot.
    if output.snapshot == nil { coreBeforeSnapshot = nil }
    let first = output.entries.first?.index
    if let first, output.messages.isEmpty {
      answerPending(from: first, ClusterError(fault, at: path), effects: &effects)
    }
    giveUpPending(effects: &effects)
    restartCore(writtenBefore: first, effects: &effects)
  }

  /// Ends the writing. Callers that wait receive the fault, other members receive nothing more, and
  /// local reads continue.
  mutating func fail(_ fault: NodeFault, effects: inout Effects<Machine>) {
    self.fault = fault
    let error = ClusterError.storageFailed(path: path, reason: "\(fault)")
    commandsInDoubt += pending.commands
    answerPending(from: .zero, error, effects: &effects)
    reads.failAll(error, into: &effects.reads)
    leadership = NodeLeadership(role: .follower, leader: nil, term: raft.term)
    effects.leadership = leadership
  }

  /// The commands that were being written when the writing ended. Those that were proposed later
  /// get the same error, and have not reached the log.
  package mutating func takeCommandsInDoubt() -> [Machine.Command] {
    exchange(&commandsInDoubt, with: [])
  }

  private mutating func answerPending(
    from index: LogIndex, _ error: ClusterError, effects: inout Effects<Machine>
  ) {
    for proposal in pending.takeAll(from: index) {
      effects.replies.append(Reply(id: proposal.id, outcome: .failure(error)))
    }
    if let change = pendingMembership, change.position.index >= index {
      pendingMembership = nil
      effects.membershipReplies.append(Reply(id: change.id, outcome: .failure(error)))
    }
  }

  /// Restarts the Raft core from the content of the disk. Applied entries stay applied.
  ///
  /// The entries that could not be written are dropped. The log has already removed the part that
  /// it had written. Older entries that they were to replace are still on disk, until the leader
  /// sends the new ones again.
  ///
  /// - Parameter failed: The index of the first entry that could not be written.
  mutating func restartCore(writtenBefore failed: LogIndex?, effects: inout Effects<Machine>) {
    // A snapshot that could not be written has replaced only the core's memory.
    let known = coreBeforeSnapshot ?? raft
    let end = min(failed ?? known.firstUnwritten, known.firstUnwritten, log.last.index.next)
    unsavedHardState = nil
    do throws(RaftStartError) {
      raft = try known.restarted(
        hardState: log.hardState, writtenBefore: end, seed: generator.next(),
        isRecovering: log.group?.recovery != nil)
    } catch {
      return fail(.inconsistent(error), effects: &effects)
    }
    // The new core does not know the reads, and the failed output may have had their answers.
    reads.failUnconfirmed(notLeader, into: &effects.reads)
    guard leadership != NodeLeadership(role: .follower, leader: raft.leader, term: raft.term) else {
      return
    }
    note(Output.Leadership(leader: raft.leader, role: .follower), effects: &effects)
  }
}
