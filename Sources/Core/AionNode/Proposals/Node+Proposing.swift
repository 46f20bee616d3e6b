import AionCatalog
package import AionModel
import AionRaft

extension Node {
  /// Proposes commands, in order, and does the work that follows (`advance`). Commands of up to
  /// `batchSize` together become one log batch, with one sync.
  ///
  /// A follower refuses the commands and names the leader (`names`). It does not forward them: the
  /// proposer of a forwarded command would not learn whether it was lost, nor at which index it was
  /// applied. If this leader loses its leadership, the reply to the commands that still wait is
  /// `outcomeUnknown`.
  ///
  /// - Parameters:
  ///   - first: The ID of the first submission. The others have the IDs that follow.
  ///   - now: The proposer's wall clock. The entries store it for people.
  @_specialize(kind:partial,where Machine == ClusterState)
  package mutating func propose(
    _ submissions: [Submission<Machine.Command>], from first: SubmissionID, at now: WallTime,
    effects: inout Effects<Machine>
  ) {
    var start = 0
    while start < submissions.count {
      let batch = batch(of: submissions, from: start)
      let batchID = SubmissionID(first.rawValue + UInt64(start))
      start = batch.upperBound
      do throws(ClusterError) {
        try propose(batch, of: submissions, from: batchID, at: now, effects: &effects)
      } catch {
        refuse(batch.count, from: batchID, error, effects: &effects)
      }
      raft.sendDeferredCommit()
      advance(effects: &effects)
    }
    // Without submissions, this call only sends the deferred commit index.
    guard submissions.isEmpty else { return }
    raft.sendDeferredCommit()
    if raft.hasOutput { advance(effects: &effects) }
  }

  /// The places of the submissions that become one log batch. The `command` of each is a whole
  /// command batch.
  @inline(__always)
  private func batch(of submissions: [Submission<Machine.Command>], from start: Int) -> Range<Int> {
    var size = 0
    for place in start..<submissions.count {
      // A command above the group's feature level is proposed alone: it may be refused for that.
      let levels = Machine.levels(of: submissions[place].command)
      if levels != .first, max(levels.needed, levels.known) > machine.featureLevel {
        return start..<max(place, start + 1)
      }
      size += submissions[place].encoded.count
      if size > options.batchSize.bytes, place > start { return start..<place }
    }
    return start..<submissions.count
  }

  @inline(__always)
  private mutating func propose(
    _ batch: Range<Int>, of submissions: [Submission<Machine.Command>], from first: SubmissionID,
    at now: WallTime, effects: inout Effects<Machine>
  ) throws(ClusterError) {
    try requireWritable(effects: &effects)
    let levels = Machine.levels(of: submissions[batch.lowerBound].command)
    if levels != .first { try requireLevels(levels) }
    var proposals: [Proposal] = []
    proposals.reserveCapacity(batch.count)
    for place in batch { proposals.append(.command(submissions[place].encoded, proposedAt: now)) }
    let acceptance: Acceptance
    do throws(RaftRefusal) {
      acceptance = try raft.propose(proposals)
    } catch {
      throw refusal(error)
    }
    guard case .appended(let term, let indices, _) = acceptance else {
      throw notLeader
    }
    var position = LogPosition(term: term, index: indices.lowerBound)
    var id = first
    for place in batch {
      pending.append(.init(position: position, id: id, submissions: submissions, place: place))
      position.index = position.index.next
      id.rawValue += 1
    }
  }

  private func refuse(
    _ count: Int, from first: SubmissionID, _ error: ClusterError, effects: inout Effects<Machine>
  ) {
    for offset in 0..<UInt64(count) {
      effects.replies.append(
        Reply(id: SubmissionID(first.rawValue + offset), outcome: .failure(error)))
    }
  }

  /// Checks that this member can write. After a temporary fault a single voter first has to become
  /// the leader again, which also needs a write.
  mutating func requireWritable(effects: inout Effects<Machine>) throws(ClusterError) {
    if fault == nil, raft.leader == nil {
      campaignIfAlone()
      advance(effects: &effects)
    }
    if let fault { throw .storageFailed(path: path, reason: "\(fault)") }
    if isSkipDue { throw skipRefusal ?? notLeader }
    if let shortage { throw ClusterError(shortage, at: path) }
  }
}
