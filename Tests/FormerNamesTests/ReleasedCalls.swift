import AionCluster
import AionLog
import AionNode
import AionRaft
import AionSimulation

/// The calls of releases before 0.7.0 that have other signatures now. They are never run: the check
/// is that they compile.
@available(*, deprecated, message: "uses the former names")
enum ReleasedCalls {
  static func catalog(_ batch: CommandBatch, _ outcome: BatchOutcome) {
    var history = ChangeHistory(after: 0, limit: 1)
    history.append(Change(at: 1, batch: batch, outcome: outcome))
    _ = ClusterState.mayApplyBeforeSync(batch)
    _ = Watched<ClusterState>.mayApplyBeforeSync(batch)
  }

  static func planes(
    _ identity: LogIdentity, _ beginning: NodeBeginning, _ outlet: any ReplicaOutlet
  ) async throws {
    let plane = try await DurableControlPlane.open(at: "", configuration: DurableConfiguration())
    let _: AionCluster.ChangeStream = plane.changes(from: 1)
    _ = ReplicaConfiguration(identity: identity, beginning: beginning, gathering: .zero)
    let configuration = ReplicaConfiguration(identity: identity, beginning: beginning)
    _ = try await ReplicatedControlPlane.open(
      at: "", configuration: configuration, outlet: outlet, on: nil)
  }

  static func files(
    _ directory: PosixLogDirectory, _ identity: LogIdentity, _ group: inout GroupRecord
  ) throws {
    try directory.create("").beginSync(of: ByteCount(0)..<ByteCount(1))
    _ = group.beginRecovery(of: 1, as: 1, damage: "", isSettled: true)
    _ = try Log.open(
      directory, as: identity, beginning: nil, successor: nil, limits: LogLimits(), now: .epoch)
    _ = try Node<PosixLogDirectory, ClusterState>(
      opening: directory, as: identity, beginning: nil, options: NodeOptions(), seed: 1, now: .epoch
    )
  }

  static func messages(
    _ body: Envelope.Body, _ file: SnapshotFileID, _ metadata: SnapshotMetadata
  ) throws {
    _ = Envelope(
      from: 1, to: 2, cluster: 1, incarnation: 1, generation: 0, isRecovering: false, body)
    _ = SnapshotOffer(file: file, term: 1, metadata: metadata, lives: [])
    _ = try RaftCore(
      id: 1, options: RaftOptions(), seed: 1, snapshot: metadata, hardState: HardState(),
      entries: [], isRecovering: false)
  }

  static func planners(_ plane: InMemoryControlPlane) async throws {
    _ = ConfigurationSource(name: "", nameOf: { "\($0)" }, lookup: { $0 })
    _ = ConfigurationSource(name: "", nameOf: { "\($0)" }) { $0 }
    _ = planLeadershipBalance(of: [], on: [])
    _ = planLearnerPromotions(of: [], on: [], caughtUp: [])
    _ = planReplicaBalance(of: [], on: [])
    _ = planReplicaRepairs(of: [], on: [])
    _ = try await maintainReplication(of: 1, on: plane)
    _ = try await ReplicationMaintainer(plane: plane, configuration: ShardingConfiguration())
      .maintain(1)
  }

  static func simulation(_ violation: inout Violation, _ report: RunReport) {
    let promise: Violation.Promise = violation.promise
    violation.promise = Complaint(promise, "").promise
    let _: Situations = report.situations
  }
}
