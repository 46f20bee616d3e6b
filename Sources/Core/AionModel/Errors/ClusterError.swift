/// A refusal: the answer to a request that the control plane does not carry out.
///
/// It has a stable code for programs (`sqlState`), and a message that names the object and the
/// remedy. The enum gains no cases. Damaged files are reported by another type (`LogFault` in
/// AionLog).
///
/// It is `indirect`, so that results which may hold it are short, and cheap to copy.
public indirect enum ClusterError: Error, Hashable, Sendable {
  // Names and values
  case invalidName(NameKind, String, NameProblem)
  /// A request that exceeds a limit of the replicated state.
  case limitExceeded(ClusterLimit, asked: Int, allowed: Int)

  // Databases
  case databaseExists(name: String)
  case unknownDatabase(DatabaseReference)
  /// The databases 0 and 1 belong to the cluster; they can be neither renamed nor dropped.
  case protectedDatabase(DatabaseID, DatabaseOperation)

  // Nodes
  case unknownNode(NodeID)
  /// The node is down, but the request needs it to be live.
  case nodeDown(NodeID)
  /// The node still has `count` replicas; `example` is the shard of one.
  case nodeHostsReplicas(NodeID, count: Int, example: ShardKey)

  // Shards
  case unknownShard(ShardReference)
  /// Several tables have a shard with this number; `tables` has the first few.
  case ambiguousShard(ShardID, tables: [TableKey], count: Int)
  case invalidPlacement(ShardKey, PlacementProblem)
  /// The shard's placements are no longer the expected ones. Nothing was changed.
  case placementChanged(ShardKey, expected: [ShardPlacement], current: [ShardPlacement])
  /// A key of the table cannot be resolved, because the table has no shards.
  case tableWithoutShards(TableKey)
  /// The node of the shard's leader is down. Maintenance makes another voter the leader.
  case leaderDown(ShardKey, leader: NodeID)
  /// Too few voters of the shard are on live nodes.
  case quorumLost(ShardKey, liveVoters: Int, voters: Int)
  /// The node has no replica of the shard.
  case notAReplica(ShardKey, NodeID)
  /// The node's replica is a learner, which cannot lead.
  case notAVoter(ShardKey, NodeID)

  // Transactions
  case invalidScope(ScopeProblem)
  /// The fragment reads another shard, or at another timestamp, than its transaction's scope has.
  case fragmentOutsideScope(label: String, FragmentProblem)
  /// The transaction was never begun, or was forgotten.
  case unknownTransaction(TxnID)
  /// The transaction can no longer be prepared with these participants.
  case transactionNotActive(TxnID, TxnRecordStatus)
  /// The participants are not the shards of the scope. The key is a surplus or repeated one; nil:
  /// some are missing.
  case participantsOutsideScope(TxnID, ShardKey?)
  /// The catalog does not have the shard of a participant, and the coordinator named no leader for
  /// it.
  case participantWithoutLeader(TxnID, ShardKey)
  /// The coordinator named a leader that has been replaced.
  case staleLeader(ShardKey, claimed: NodeID, current: NodeID)
  /// The transaction was decided otherwise.
  case alreadyDecided(TxnID, recorded: TxnDecision, asked: TxnDecision)
  /// A transaction that writes several shards must be prepared before it commits.
  case notPrepared(TxnID)
  /// Only a decided transaction can be forgotten.
  case notDecided(TxnID)

  // Versions
  case preconditionFailed(VersionMismatch)
  /// The changes from `asked` on are no longer all kept; `oldest` is the first that is.
  case compacted(asked: LogIndex, oldest: LogIndex)

  // Fragments
  /// The fragment was planned with another version of the catalog (`expected`) than the node has
  /// (`current`). If the node's is newer, the shards of the plan have changed since. If it is
  /// older, the node did not catch up in time.
  case fragmentOutOfStep(label: String, VersionMismatch)
  /// The fragment exceeded its time and was cancelled. It may have written data.
  case fragmentTimedOut(label: String, after: Duration)

  // Sessions
  /// The session is unknown or closed, or was dropped for a newer one. Its unanswered writes may
  /// have been applied or not.
  case sessionExpired(SessionID)
  /// A late duplicate, which has no effect: the client has confirmed the answers to all writes
  /// below `answeredBelow`.
  case sequenceAnswered(SessionID, SequenceNumber, answeredBelow: SequenceNumber)

  // The service
  case notLeader(leader: NodeID?, address: String?)
  /// No member that could handle the request was reached in time. Nothing was changed.
  case unreachable(reason: String)
  /// A limit on concurrent work is reached. Nothing was changed; retry later.
  case busy(BusyReason)
  /// The member lost its leadership before it knew the outcome, or the connection to it was lost.
  /// The change may have been made, may still be made, or never. Only a command with a
  /// `SessionStamp` is safe to repeat, because the stamp identifies the repetition.
  case outcomeUnknown
  /// The change to the group's members is not allowed.
  case membershipRefused(MembershipProblem)
  /// The caller stopped waiting. The change may still be made.
  case cancelled
  /// The control plane was closed, or its process is shutting down.
  case closed
  /// The log has no room for a write. Reads go on; only local ones if most voters of a larger group
  /// are full.
  case diskFull(path: String)
  /// The log cannot be written; reads go on. The reason says whether the directory must be
  /// reopened, or the process needs more file descriptors.
  case storageFailed(path: String, reason: String)

  /// Any other refusal, with its code and message. Refusals that are newer than this enum use it;
  /// `Refusals` names those of the state machine.
  case other(sqlState: String, message: String)
}

extension ClusterError {
  /// Whether the change may have been made, or may still be made. After all other errors it was not
  /// made.
  public var leavesChangeOpen: Bool {
    switch self {
    case .outcomeUnknown, .cancelled, .storageFailed, .fragmentTimedOut: true
    default: false
    }
  }
}
