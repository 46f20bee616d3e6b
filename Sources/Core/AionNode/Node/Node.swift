package import AionCatalog
package import AionLog
package import AionModel
package import AionRaft

/// One member of a group of one to seven: Raft core, log and state machine, synchronous and
/// deterministic.
///
/// Raft is safe only if its driver does things in the right order, and this type is the one place
/// that knows the order. A member fsyncs an entry or a vote before it acknowledges it, applies only
/// committed entries, and answers a caller only after applying. For example, a leader of three that
/// gets a proposal sends it to the followers, and fsyncs its own copy. It applies and answers in a
/// later call, which brings the first follower's acknowledgement.
///
/// One thread owns it. Its inputs are proposals (`propose`), envelopes from other members
/// (`receive`) and ticks of the clock (`tick`). Each passes its input to the Raft core, and then
/// calls `advance`, which does the work that the core asks for. It writes to its disk through
/// `LogDirectory`, and returns everything else in `Effects`. It uses no clock and no threads, so
/// the simulator and `DurableControlPlane` both run this type.
package struct Node<Directory: LogDirectory, Machine: StateMachine>: ~Copyable {
  /// The options that the member was opened with.
  package let options: NodeOptions

  /// The applied state, which any thread may read.
  package let machine: SharedMachine<Machine>

  var raft: RaftCore
  /// The core as it was before it received the snapshot that is being installed.
  var coreBeforeSnapshot: RaftCore?
  let log: Log<Directory>
  /// The findings and repairs of the opening.
  package let recoveryReport: RecoveryReport
  var pending = PendingProposals<Machine.Command>()
  var commandsInDoubt: [Machine.Command] = []
  var pendingMembership: PendingMembership?
  var reads: WaitingReads
  /// The snapshots that are being sent, by ascending follower.
  var outgoing: [OutgoingSnapshot<Directory.File>] = []
  /// For each follower, the transfers in a row that have timed out.
  var snapshotTimeouts: [ReplicaID: Int] = [:]
  /// The followers that have installed a snapshot, and may still need the entries after it.
  var catchingUp: Set<ReplicaID> = []
  /// The snapshot that a leader is sending.
  var received: ReceivedSnapshot<Directory, Machine>?

  /// The instances of members that this one knows, and the contacts of members. Decisions depend
  /// only on the part that is on disk.
  var group: GroupRecord
  /// Whether the disk does not have the current `group` yet.
  var isGroupUnsaved = false
  /// Founders that have confirmed this member's incarnation.
  var confirmedFounders: [ReplicaID] = []
  /// The entry that introduces a member or records contacts. Until this entry is applied, the
  /// leader proposes no second one of this kind.
  var registrationIndex = LogIndex.zero
  /// The entries by which this leader has readmitted recovering members.
  var readmissions: [PendingReadmission] = []
  /// Ticks since this member last asked to be readmitted.
  var ticksSinceAsked = Int.max
  /// Ticks since the last attempt to renew the mark, up to `NodeOptions.markRenewal`.
  var ticksSinceMark = 0
  /// Whether that attempt has failed. The next one then waits as long as a renewal does.
  var hasMarkFailed = false
  /// The time of the newest entry at the opening; nil if it is not known.
  var lastWrite: WallTime?
  /// Why the last attempt to skip has failed.
  var skipRefusal: ClusterError?
  /// The sender of the last heartbeat, of any term.
  var heartbeatSender: ReplicaID?

  var delays: GroupDelays
  /// The time since any fixed moment, to measure syncs. Without it they count as instant.
  package var stopwatch: (() -> Duration)?

  /// The feature levels that other members have reported.
  var knownLevels = KnownLevels()
  /// The highest feature level that this leader has proposed.
  var proposedLevel = FeatureLevel.first
  /// The names and addresses that members state for themselves. The owner keeps them up to date.
  package var contacts: [GroupRecord.Contact] = [] {
    didSet { contacts = contacts.map(\.shortened) }
  }

  /// Sends envelopes that need not wait: messages before the next sync, so that the network works
  /// while the disk does, and acknowledgements before the next entries are applied. If it is nil,
  /// they are in `Effects.envelopes`.
  package var sendAtOnce: ((_ envelopes: [Envelope]) -> Void)?

  /// Names and addresses of other members, for callers that are redirected. The owner keeps them up
  /// to date.
  package var names: [ReplicaID: PeerName] = [:]

  /// The hard state that is written with the next log batch. No vote or acknowledgement depends on
  /// it.
  var unsavedHardState: HardState?

  /// The last entry that the state machine has applied.
  package internal(set) var applied: LogIndex
  /// The encoded size of the commands that were applied since a snapshot was last begun.
  var sizeSinceSnapshot = ByteCount.zero
  /// The value of that size at which the next snapshot begins. A small disk lowers it.
  var snapshotAfter: ByteCount
  /// A higher value than that, for a large state.
  var postponedSnapshotAfter = ByteCount.zero
  /// The size from the newest snapshot to the last attempt, while that goes on or has failed.
  var sizeBeforeAttempt = ByteCount.zero
  /// The size from the newest ordinary snapshot to an interim one. It counts for `snapshotAfter`.
  var sizeBeforeInterim = ByteCount.zero
  /// Whether the snapshot that is being written is an interim one.
  var isSnapshotInterim = false
  /// Ticks until the next snapshot for a follower, after one that could not be written.
  var snapshotPause = 0
  /// A snapshot that may be damaged, until the next one is durable.
  var suspectSnapshot: LogIndex?
  /// The newest snapshot that was written in place of such a snapshot.
  var replacementSnapshot: LogIndex?
  /// Decides which applied entries stay in memory.
  var kept = KeptEntries()
  /// Whether evicted entries are being read. They are until `logRead` is called.
  var isReadingLog = false
  /// Membership changes that opening has applied, and that `start` has yet to record.
  var replayedChanges: [ConfigurationChange] = []
  /// Whether a snapshot is being written. It is until `snapshotEnded` is called.
  package internal(set) var isWritingSnapshot = false

  /// Why the member has stopped writing; nil while it writes.
  package internal(set) var fault: NodeFault?
  /// Why the last log batch could not be written, if the reason is temporary. The next batch tries
  /// again.
  package internal(set) var shortage: LogFault?
  /// Whether the disk was full at the last log batch.
  package var isDiskFull: Bool { if case .diskFull? = shortage { true } else { false } }

  // Counted since the opening
  var syncedBatches = 0
  var syncedEntries = 0
  var refusedEnvelopes = 0
  /// The leadership that was reported last.
  var leadership = NodeLeadership(role: .follower, leader: nil, term: .zero)

  /// Draws new incarnations, and the seed of the next core if this one has to be restarted.
  var generator: SplitMix64
}

extension Node where Directory: LogDirectory {
  /// Cluster, member and name, as written in every segment and snapshot.
  package var identity: LogIdentity { log.identity }

  /// Identifies this member's data directory.
  package var incarnation: Incarnation { group.incarnation }

  /// The instance of this member: its ID, and the incarnation and generation of its data directory.
  package var instance: MemberInstance { .init(raft.id, group.incarnation, group.generation) }

  /// The snapshot files. Any thread may use them.
  package var snapshots: SnapshotStore<Directory> { log.snapshots }

  /// The last entry that the newest snapshot includes; 0 without a snapshot.
  package var snapshotIndex: LogIndex { raft.snapshot.position.index }

  /// The membership in force here.
  package var membership: Membership { raft.membership }

  /// The leader's progress of each member, by ascending ID; empty on other members.
  package var progress: [RaftStatus.Member] { raft.status.members }

  /// Names and addresses of the members, as the log has them, by ascending ID.
  package var memberContacts: [GroupRecord.Contact] { group.contacts }

  /// The known instances of members and former members, by ascending ID.
  package var instances: [MemberInstance] { group.lives }

  /// Whether a copy of this directory would be recognised as a copy: the disk has recorded the
  /// directory's place, and other members count on it. No other member counts on one that is alone.
  package var canRecogniseCopies: Bool {
    !isGroupUnsaved && group.place != nil && group.isIntroduced && group.lives.count > 1
  }

  /// Whether that holds also for a copy that is put back over this directory, after the next mark.
  package var hasMark: Bool { log.hasMark }

  package var directoryLock: Directory.Lock { log.lock }
}

extension Node where Machine == ClusterState {
  /// The applied state, which any thread may read.
  package var catalog: SharedMachine<ClusterState> { machine }
}
