import AionCatalog
import AionLog
import AionModel
import AionRaft
import AionWire

extension Node {
  /// Does the work that the Raft core asks for, until it asks for none: sends the messages that
  /// need no sync, saves and syncs, sends the other messages, applies, and answers
  /// (Docs/Internals/Architecture.md, "The way of one write").
  ///
  /// After a crash at any point, each log batch is complete or absent. No write of an absent one
  /// was acknowledged.
  @_specialize(kind:partial,where Machine == ClusterState)
  mutating func advance(effects: inout Effects<Machine>) {
    while fault == nil,
      raft.hasOutput || raft.leader == nil && raft.commitAsSoleVoter(through: log.last)
    {
      let output = raft.takeOutput()
      send(output.messages, effects: &effects)
      // Then all members save the new membership at the same time, and not after the leader.
      let changesMembership = output.committed.contains(where: \.isConfiguration)
      if output.requiresSync || changesMembership { flushEnvelopes(&effects) }
      if changesMembership || output.entries.contains(where: \.isConfiguration) {
        delays.noteMembershipChange()
      }
      do throws(LogFault) {
        try persist(output, changesMembership: changesMembership, effects: &effects)
      } catch {
        fail(error, writing: output, effects: &effects)
        if fault == nil { continue }
        return
      }
      // From here on this member's own copy counts for the majority.
      raft.persisted(through: output.receipt)
      send(output.messagesAfterSync, effects: &effects)
      // Other members continue while this one applies.
      if !output.messagesAfterSync.isEmpty, !output.committed.isEmpty { flushEnvelopes(&effects) }
      // `apply` looks up its generic types before it finds that there are no entries.
      if !output.committed.isEmpty { apply(output.committed, effects: &effects) }
      if let change = output.leadership { note(change, effects: &effects) }
      for read in output.reads { reads.confirm(read) }
      if output.wantsSnapshot, snapshotPause == 0 { requestSnapshot(effects: &effects) }
    }
    reads.answer(applied: applied, into: &effects.reads)
    askForSnapshotIfDue(effects: &effects)
  }

  func flushEnvelopes(_ effects: inout Effects<Machine>) {
    guard let sendAtOnce, !effects.envelopes.isEmpty else { return }
    sendAtOnce(effects.envelopes)
    effects.envelopes.removeAll(keepingCapacity: true)
  }

  /// Writes the new entries, usually as one log batch, and syncs once. A new commit index alone is
  /// written with the next batch: a restart that finds an older one applies the same entries again.
  /// A membership change is the exception: its commit index is synced, because a removed member may
  /// be shut down once the change is applied.
  @inline(__always)
  private mutating func persist(
    _ output: Output, changesMembership: Bool, effects: inout Effects<Machine>
  ) throws(LogFault) {
    if let hardState = output.hardState { unsavedHardState = hardState }
    if let snapshot = output.snapshot {
      try install(snapshot, unsavedHardState, effects: &effects)
      unsavedHardState = nil
      coreBeforeSnapshot = nil
      guard !output.entries.isEmpty else { return }
    }
    guard output.requiresSync || changesMembership else { return }
    try log.append(hardState: unsavedHardState, entries: output.entries)
    unsavedHardState = nil
    try syncLog()
    shortage = nil
    syncedBatches += 1
    syncedEntries += output.entries.count
  }

  @_specialize(kind:partial,where Machine == ClusterState)
  private mutating func apply(_ entries: [Entry], effects: inout Effects<Machine>) {
    guard let last = entries.last else { return }
    precondition(entries[0].index == applied.next, "entry \(entries[0].index) after \(applied)")
    for entry in entries {
      do throws(NodeFault) {
        try apply(entry, effects: &effects)
      } catch {
        return fail(error, effects: &effects)
      }
      applied = entry.index
      kept.count(entry)
    }
    let before = raft.membership
    raft.applied(through: last.index)
    let hasChanged = raft.membership != before
    if hasChanged { noteMembership(effects: &effects) }
    // A member that was added and removed in one batch does not change the membership.
    if hasChanged || effects.contacts != nil { forgetContacts(effects: &effects) }
    answerMembershipChange(effects: &effects)
    // No other member needs these entries: a new one begins with a snapshot.
    if raft.membership.hasOnly(raft.id) { return raft.forgetApplied() }
    if kept.isMarkDue(limit: options.keptSize) { forgetOldEntries(applied: last.position) }
  }

  // Inlined, because the generic types would otherwise be looked up for each entry.
  @inline(__always)
  private mutating func apply(
    _ entry: Entry, effects: inout Effects<Machine>
  ) throws(NodeFault) {
    var replaced: [SubmissionID] = []
    let proposal = pending.take(at: entry.position) { replaced.append($0) }
    for id in replaced { effects.replies.append(Reply(id: id, outcome: .failure(notLeader))) }
    guard case .command(let encoded) = entry.payload else {
      if case .configuration(let change) = entry.payload {
        learn(from: change, effects: &effects)
        noteContacts(from: [change], effects: &effects)
      }
      return machine.advance(to: entry.index)
    }
    sizeSinceSnapshot += ByteCount(encoded.count)
    guard let proposal else {
      let command = try decode(encoded, at: entry.index)
      _ = apply(command, encoded, of: entry, effects: &effects)
      return
    }
    // This process has encoded the command itself, and still has it.
    let outcome = apply(
      proposal.submissions[proposal.place].command, encoded, of: entry, effects: &effects)
    effects.replies.append(Reply(id: proposal.id, outcome: outcome))
  }

  @inline(__always)
  private func apply(
    _ command: Machine.Command, _ encoded: [UInt8], of entry: Entry,
    effects: inout Effects<Machine>
  ) -> Result<Machine.Outcome, ClusterError> {
    let count = effects.changes.count
    let outcome = machine.apply(command, at: entry.index, changes: &effects.changes)
    if effects.changes.count > count {
      effects.changeCommands.append(encoded)
      effects.changeTimes.append(entry.proposedAt)
    }
    return outcome
  }

  private func decode(_ encoded: [UInt8], at index: LogIndex) throws(NodeFault) -> Machine.Command {
    do throws(WireError) {
      return try Machine.decode(encoded, knowing: options.knownLevel)
    } catch {
      throw .undecodableCommand(at: index, error)
    }
  }
}

extension Entry {
  fileprivate var isConfiguration: Bool {
    if case .configuration = payload { true } else { false }
  }
}
