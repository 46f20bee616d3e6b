import AionCatalog
import AionLog
import AionModel
import AionNode

/// A node on a disk in memory, with its replies.
final class NodeWorld {
  static let identity = LogIdentity(cluster: 7, replica: 1, nodeName: "node-test")

  let disk: InMemoryDisk
  var node: CatalogNode<InMemoryLogDirectory>
  var effects = CatalogEffects()
  var nextID: SubmissionID = 0

  /// Opens the directory and applies its content.
  init(on disk: InMemoryDisk = InMemoryDisk(), options: NodeOptions = .small) throws(NodeFault) {
    self.disk = disk
    node = try Node(opening: disk.root, as: Self.identity, options: options, seed: 42)
    node.start(effects: &effects)
    effects.removeAll()
  }

  /// Proposes each command as a command batch, all at the same time, and returns the outcomes in
  /// order.
  func propose(_ commands: [Command]) -> [Result<Applied, ClusterError>] {
    node.propose(
      commands.map { Submission(CommandBatch($0)) }, from: nextID, at: .epoch, effects: &effects)
    nextID.rawValue += UInt64(commands.count)
    let outcomes = effects.replies.sorted { $0.id < $1.id }.map(\.outcome)
    runBackgroundWork()
    effects.removeAll()
    return outcomes
  }

  func propose(_ command: Command) -> Result<Applied, ClusterError> {
    propose([command]).first ?? .failure(.closed)
  }

  /// Writes the requested snapshots, and reports them to the node.
  func runBackgroundWork() { node.writeSnapshots(effects: &effects) }

  var snapshot: ClusterSnapshot { node.catalog.snapshot }

  var status: NodeStatus { node.status }

  var report: RecoveryReport { node.recoveryReport }
}

extension NodeOptions {
  /// Files so small that a test reaches their limits.
  static var small: NodeOptions {
    NodeOptions(
      log: LogLimits(
        segmentSize: .kibibytes(4), preallocation: .kibibytes(2), growth: .kibibytes(1)),
      snapshotAfter: .mebibytes(64), keptEntries: 10)
  }
}

/// The n-th write of a run. Each one changes something.
func write(_ number: Int) -> Command {
  .upsertRole(ClusterRoleDescriptor(name: "role-\(number)", connectionLimit: UInt32(number)))
}

extension Node where Directory == InMemoryLogDirectory, Machine == ClusterState {
  mutating func writeSnapshots(effects: inout CatalogEffects) {
    let work = effects.work
    effects.work = []
    for case .snapshot(let snapshot, let metadata) in work {
      let store = snapshots
      let outcome = Result { () throws(LogFault) in
        try ClusterState.write(snapshot, metadata, to: store)
        return metadata
      }
      snapshotEnded(outcome, effects: &effects)
    }
  }
}
