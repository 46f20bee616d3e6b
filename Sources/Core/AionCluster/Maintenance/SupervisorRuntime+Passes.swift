package import AionModel
package import AionPlacement

extension SupervisorRuntime {
  /// Calls `maintain` for each database that is maintained. An error ends only its own pass.
  ///
  /// - Returns: The error of the last pass that has failed.
  package func forEachDatabase(
    _ maintain: (DatabaseID) async throws(ClusterError) -> Void
  ) async -> ClusterError? {
    var failure: ClusterError?
    let databases = read { $0 }?.databasesToMaintain(in: plane.snapshot()) ?? []
    for database in databases where !plane.isOver && !Task.isCancelled {
      do throws(ClusterError) { try await maintain(database) } catch {
        failure = error
        if error == .cancelled || error == .closed { break }
        plane.log(
          PlaneEvent(
            .warning, "a maintenance pass failed",
            ["database": "\(database)", "reason": error.message]))
      }
    }
    return failure
  }

  /// Carries out a pass, logs its plans, and lets the supervisor remember the learners that it has
  /// staged. A later pass removes those that are no longer needed.
  ///
  /// - Parameter progress: Called with the outcomes of each log entry.
  package func carryOut(
    _ pass: MaintenancePass, on target: some ControlPlane,
    progress: ([ShardChangeOutcome]) async throws(ClusterError) -> Void = { _ in }
  ) async throws(ClusterError) {
    var running = pass
    try await running.run(on: target) { outcomes throws(ClusterError) in
      for outcome in outcomes {
        let plan = "\(outcome.change) -> \(outcome.status)"
        plane.log(PlaneEvent(.info, "maintenance", ["database": "\(pass.database)", "plan": plan]))
      }
      step(.planned(outcomes, by: pass))
      try await progress(outcomes)
    }
    if pass.steps.contains(.repair) { step(.passEnded(running)) }
  }
}
