import AionCatalog
import AionCluster
import AionModel
import AionPlacement
import AionRPC
import Logging

extension NodeWatch {
  /// Runs one maintenance pass over a database with the server's policy. Promotes learners that
  /// have caught up, according to their nodes or to the PostgreSQL primary.
  ///
  /// - Parameter origin: The client that has asked for the pass, and its cause.
  @discardableResult
  func maintain(
    _ database: DatabaseID, under leading: Leading, for origin: ChangeOrigin? = nil
  ) async throws(ClusterError) -> ReplicationMaintenanceOutcome {
    let outcome =
      if let origin {
        try await pass(
          over: database, on: RequestedPlane(leading.plane, by: origin), under: leading)
      } else {
        try await pass(over: database, on: leading.plane, under: leading)
      }
    meters.count(outcome)
    guard !outcome.isEmpty else { return outcome }
    for line in outcome.description.split(separator: "\n") {
      logger.info("maintenance", metadata: ["database": "\(database)", "plan": "\(line)"])
    }
    return outcome
  }

  /// Runs such a pass on a copy of the state, to show what it would do.
  func planMaintenance(
    of database: DatabaseID, under leading: Leading
  ) async throws(ClusterError) -> ReplicationMaintenanceOutcome {
    let copy = InMemoryControlPlane(log: InMemoryLog(leading.plane.snapshot()))
    return try await pass(over: database, on: copy, under: leading)
  }

  private func pass(
    over database: DatabaseID, on plane: some ControlPlane, under leading: Leading
  ) async throws(ClusterError) -> ReplicationMaintenanceOutcome {
    let state = leading.plane.snapshot()
    let shards = state.shards(in: database)
    var caughtUp = try caughtUpLearners(among: shards, under: leading)
    if let standbys {
      caughtUp.formUnion(standbys.caughtUpLearners(among: shards, on: state.nodes()))
    }
    return try await ReplicationMaintainer(plane: plane, configuration: sharding)
      .maintain(database, caughtUpLearners: caughtUp)
  }
}

extension ReplicaService {
  func maintain(
    _ request: MaintenanceRequest
  ) async throws(ClusterError) -> [MaintenanceStep] {
    let leading = try switchboard.leading()
    // The pass must include every write that was acknowledged before the request.
    try await leading.confirm()
    let (state, database) = (leading.plane.snapshot(), request.database)
    guard state.database(database) != nil || !state.shards(in: database).isEmpty else {
      throw .unknownDatabase(.id(database))
    }
    await switchboard.watch.standbys?.read(for: state.nodes())
    // The PostgreSQL primary may have been slow to answer.
    if leading.isOver { throw switchboard.notLeader }
    let outcome =
      if request.isDryRun {
        try await switchboard.watch.planMaintenance(of: database, under: leading)
      } else {
        try await switchboard.watch.maintain(
          database, under: leading, for: ChangeOrigin(author: request.author, cause: request.cause))
      }
    return outcome.steps(isDryRun: request.isDryRun)
  }
}

extension ReplicationMaintenanceOutcome {
  /// The steps in words. A step that a dry run applied to its copy is only planned.
  fileprivate func steps(isDryRun: Bool) -> [MaintenanceStep] {
    func step(
      _ step: NodeMeters.Step, _ plan: some CustomStringConvertible,
      _ status: some CustomStringConvertible, _ isApplied: Bool
    ) -> MaintenanceStep {
      MaintenanceStep(
        kind: step.rawValue, plan: plan.description,
        status: isDryRun && isApplied ? "planned" : status.description)
    }
    func steps(_ kind: NodeMeters.Step, _ outcomes: [ReplicaRepairOutcome]) -> [MaintenanceStep] {
      outcomes.map { step(kind, $0.plan, $0.status, $0.status.isApplied) }
    }
    return steps(.promote, promotions) + steps(.repair, repairs) + steps(.move, replicaMoves)
      + transfers.map { step(.lead, $0.plan, $0.status, $0.status.isApplied) }
  }
}
