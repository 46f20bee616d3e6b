package import AionLog
package import AionModel
package import AionRaft

/// The options of a member.
package struct NodeOptions: Hashable, Sendable {
  /// The timeouts and limits of the Raft core.
  package var raft: RaftOptions
  /// The sizes of segments and batches, and the number of snapshots to keep.
  package var log: LogLimits
  /// The encoded size of the commands in one log batch. A single larger command is still written.
  package var batchSize: ByteCount
  /// The member writes a snapshot when the commands since the newest one have this encoded size.
  package var snapshotAfter: ByteCount
  /// The number of entries before the newest snapshot that are kept for members that lag. As many
  /// of the newest kept entries are never evicted.
  package var keptEntries: Int
  /// The size (`Entry.heldSize`) of the kept entries, with the applied ones after that snapshot.
  /// Older ones are given up, unless this member leads and a follower that answers lacks them.
  package var keptSize = ByteCount.mebibytes(64)
  /// The size of the newest kept entries that stay in memory. Older ones are evicted, with the same
  /// exception, and a leader reads them from its log when a follower needs them.
  package var residentSize = ByteCount.mebibytes(4)
  /// The size of the log entries in memory while a directory is opened. For a short time it can be
  /// twice as much.
  package var replayWindow = ByteCount.mebibytes(16)
  /// The size of the chunks in which a snapshot is sent, one in each envelope.
  package var snapshotChunk = ByteCount.kibibytes(256)
  /// The size of the chunks that are sent and not yet synced by the receiver.
  package var snapshotWindow = ByteCount.mebibytes(1)
  /// Ticks without an answer after which the receiver of a snapshot counts as unreachable. They
  /// double with each transfer that ends so. After a snapshot that could not be written, a leader
  /// waits as long before it tries again.
  package var snapshotTimeout = 60
  /// Whether the directory was moved while no process had it open. It is not a copy then.
  package var isMoved = false
  /// False for a process without a network. It opens only the directory of a group's only voter.
  package var hasPeers = true
  /// Whether the copy of a lone member's directory writes nothing until its owner calls `skip`.
  package var skipsAsCopy = false
  /// Whether a lone member whose spare snapshot is up to date puts off its election until the first
  /// write. An election appends an entry, after which `close` would have to renew that snapshot.
  package var electsAtFirstWrite = false
  /// Ticks after which a member that writes renews the mark of its directory. A copy is noticed if
  /// it is older than the newest mark.
  package var markRenewal = 600
  /// The highest feature level that this member reports. Only simulations lower it, to run an
  /// earlier release.
  package var knownLevel = FeatureLevel.newest

  /// The length of a tick, by which measured times become timeouts.
  package var tick = Duration.milliseconds(100)

  /// By default an election timeout of 16 s, which is enough for syncs of 5 s.
  private static let longestStretch = 16

  /// Ticks after which a read is given up: the request or its answer may have been lost.
  var readTimeout: Int { raft.electionTicks + raft.electionJitterTicks }

  /// Turns `raft.forwardsProposals` off: a follower refuses proposals and names the leader.
  package init(
    raft: RaftOptions = RaftOptions(), log: LogLimits = LogLimits(),
    batchSize: ByteCount = .mebibytes(4), snapshotAfter: ByteCount = .mebibytes(256),
    keptEntries: Int = 10_000
  ) {
    self.raft = raft
    self.raft.forwardsProposals = false
    self.raft.longestStretch = Self.longestStretch
    self.log = log
    self.batchSize = batchSize
    self.snapshotAfter = snapshotAfter
    self.keptEntries = keptEntries
  }
}
