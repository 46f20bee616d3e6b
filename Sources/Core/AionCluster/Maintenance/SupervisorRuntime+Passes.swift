package import AionModel
package import AionPlacement

extension SupervisorRuntime {
  /// Runs the passes of one round, and tells the supervisor. An error ends only its own pass.
  ///
  /// - Parameter run: Completes a pass, and calls `carryOut`.
  package func runRound(
    _ run: (inout MaintenancePass) async throws(ClusterError) -> Void
  ) async {
    guard var round = look().map(MaintenanceRound.init) else { return }
    if let first = round.missed.first {
      let facts = ["count": "\(round.missed.count)", "first": "\(first)"]
      plane.log(PlaneEvent(.warning, "the patrol has corrected the queue of repairs", facts))
    }
    var failure: ClusterError?
    while !Task.isCancelled, var pass = round.nextPass(after: look) {
      do throws(ClusterError) { try await run(&pass) } catch {
        failure = error
        if error == .cancelled || error == .closed { break }
        plane.log(PlaneEvent(.warning, "a maintenance pass failed", ["reason": error.message]))
      }
      round.end(pass)
    }
    step(.passesEnded(round, failure: failure))
  }

  /// Carries out a pass, logs its plans, and lets the supervisor remember the learners that it has
  /// staged. A later pass removes those that are no longer needed.
  ///
  /// - Parameter progress: Called with the outcomes of each log entry.
  package func carryOut(
    _ running: inout MaintenancePass, on target: some ControlPlane,
    progress: ([ShardChangeOutcome]) async throws(ClusterError) -> Void = { _ in }
  ) async throws(ClusterError) {
    let pass = running
    try await running.run(on: target) { outcomes throws(ClusterError) in
      for outcome in outcomes {
        let table = outcome.change.shard.table
        var fields = [
          "database": "\(table.database)", "plan": "\(outcome.change) -> \(outcome.status)",
        ]
        fields["table"] = plane.snapshot().name(ofTable: table)
        plane.log(PlaneEvent(.info, "maintenance", fields))
      }
      step(.planned(outcomes, by: pass))
      try await progress(outcomes)
    }
    step(.passEnded(running))
  }
}
