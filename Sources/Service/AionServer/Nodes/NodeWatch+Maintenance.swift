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
  /// - Parameters:
  ///   - origin: The client that has asked for the pass, and its cause.
  ///   - steps: Called with the steps as they are carried out; returns false to end the pass.
  func maintain(
    _ request: MaintenanceRequest, under leading: Leading, for origin: ChangeOrigin? = nil,
    steps: ([MaintenanceStep]) async -> Bool = { _ in true }
  ) async throws(ClusterError) {
    let (pass, state) = try pass(for: request, under: leading)
    func record(_ outcomes: [ShardChangeOutcome]) async throws(ClusterError) {
      if !request.isDryRun { note(outcomes, by: pass, of: request.database, under: leading) }
      guard await steps(outcomes.map { MaintenanceStep($0, isDryRun: request.isDryRun) }) else {
        throw .cancelled
      }
    }
    guard !request.isDryRun else {
      let copy = InMemoryLog(state.withRecordedLeadership())
      try await pass.run(on: InMemoryControlPlane(log: copy), progress: record)
      return
    }
    if let origin {
      try await pass.run(on: RequestedPlane(leading.plane, by: origin), progress: record)
    } else {
      try await pass.run(on: leading.plane, progress: record)
    }
    meters.passes.add()
  }

  private func pass(
    for request: MaintenanceRequest, under leading: Leading
  ) throws(ClusterError) -> (MaintenancePass, ClusterSnapshot) {
    let (database, vouched) = (request.database, request.caughtUpNodes)
    if !request.isDryRun { try withWatch(of: leading) { $0.vouch(for: vouched, in: database) } }
    var (watch, state) = try current(under: leading)
    watch.vouch(for: vouched, in: database)
    var pass = watch.pass(over: database, in: state)
    pass.dropsLearners = request.dropsLearners
    if request.onlyRemoves { pass.steps = [.remove] }
    guard standbys != nil || !vouched.isEmpty else { return (pass, state) }
    let (shards, nodes) = (state.shards(in: database), state.nodes())
    pass.caughtUp.formUnion(caughtUpLearnerKeys(of: shards, on: nodes, forLiveNodes: Set(vouched)))
    if let standbys {
      pass.caughtUp = standbys.caughtUp(adding: pass.caughtUp, among: shards, on: nodes)
    }
    return (pass, state)
  }

  private func note(
    _ outcomes: [ShardChangeOutcome], by pass: MaintenancePass, of database: DatabaseID,
    under leading: Leading
  ) {
    meters.count(outcomes)
    for outcome in outcomes {
      logger.info(
        "maintenance",
        metadata: ["database": "\(database)", "plan": "\(outcome.change) -> \(outcome.status)"])
    }
    let applied = outcomes.filter(\.isApplied).map(\.change)
    // A later leadership does not inherit this memory.
    _ = try? withWatch(of: leading) { $0.note(applied, by: pass, in: leading.plane.snapshot()) }
  }
}

extension MaintenanceStep {
  /// A step that a dry run applied to its copy is only planned.
  fileprivate init(_ outcome: ShardChangeOutcome, isDryRun: Bool) {
    self.init(
      kind: outcome.step.rawValue, plan: outcome.change.description,
      status: isDryRun && outcome.isApplied ? "planned" : outcome.status)
  }
}
