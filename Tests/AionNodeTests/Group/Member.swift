import AionCatalog
import AionLog
import AionModel
import AionNode
import AionRaft

/// One run of a member in a group: the node, its disk, and its output.
final class Member {
  typealias Outcome = Result<Applied, ClusterError>

  let disk: InMemoryDisk
  var node: CatalogNode<InMemoryLogDirectory>
  var effects = CatalogEffects()

  // The output since it was opened
  var outcomes: [SubmissionID: Outcome] = [:]
  var memberships: [SubmissionID: Result<Membership, ClusterError>] = [:]
  var reads: [ReadOutcome] = []
  var refusals: [Refused] = []
  var warnings: [LogFault] = []
  var leadership: NodeLeadership?
  var recoveries: [RecoveryChange] = []
  var installed: [LogIndex] = []
  var contacts: [GroupRecord.Contact] = []
  /// Whether a received snapshot is read at once. If not, it waits in `reading`.
  var readsSnapshots = true
  private(set) var reading: SnapshotReading<InMemoryLogDirectory, ClusterState>?
  /// Whether evicted entries are read at once. If not, the job waits in `logReading`.
  var readsLog = true
  private(set) var logReading: LogReading<InMemoryLogDirectory>?
  private(set) var logReadCount = 0
  /// The envelopes that it sent before a sync, and before it applied entries.
  let early = EarlyEnvelopes()

  init(
    _ id: ReplicaID, of cluster: ClusterID, on disk: InMemoryDisk, _ beginning: NodeBeginning,
    _ options: NodeOptions, seed: UInt64
  ) throws(NodeFault) {
    self.disk = disk
    node = try Node(
      opening: disk.root,
      as: LogIdentity(cluster: cluster, replica: id, nodeName: "node-\(id)"),
      beginning: beginning, options: options, seed: seed)
    node.sendAtOnce = { [early, disk] in early.add($0, disk) }
    node.start(effects: &effects)
  }

  var snapshot: ClusterSnapshot { node.catalog.snapshot }
  var status: NodeStatus { node.status }

  /// Records the output of the node.
  ///
  /// - Returns: The envelopes to send.
  func takeEffects(writingSnapshots: Bool) -> [Envelope] {
    if writingSnapshots { node.writeSnapshots(effects: &effects) }
    if let next = node.nextSnapshotReading() { reading = next }
    if readsSnapshots { read() }
    if let next = node.nextLogReading() { logReading = next }
    if readsLog, let job = logReading.take() {
      logReadCount += 1
      node.logRead(job.run(), effects: &effects)
    }
    for reply in effects.replies { outcomes[reply.id] = reply.outcome }
    for reply in effects.membershipReplies { memberships[reply.id] = reply.outcome }
    reads += effects.reads
    refusals += effects.refusals
    warnings += effects.warnings
    if let change = effects.leadership { leadership = change }
    if let news = effects.contacts { contacts = news }
    if let change = effects.recovery { recoveries.append(change) }
    if let index = effects.installed { installed.append(index) }
    let envelopes = early.take() + effects.envelopes
    let work = effects.work
    effects.removeAll()
    effects.work = work
    return envelopes
  }

  /// Reads the received snapshot, as another thread would.
  func read() {
    guard let reading else { return }
    self.reading = nil
    node.snapshotRead(reading.run(), effects: &effects)
  }
}

/// Envelopes that left before the call ended, each with the number of disk operations until then.
final class EarlyEnvelopes {
  private(set) var sent: [(envelope: Envelope, operations: Int, isSynced: Bool)] = []
  private var untaken: [Envelope] = []

  func add(_ envelopes: [Envelope], _ disk: InMemoryDisk) {
    sent += envelopes.map { ($0, disk.operationCount, disk.isSynced) }
    untaken += envelopes
  }

  func take() -> [Envelope] {
    defer { untaken = [] }
    return untaken
  }
}
