public import AionModel

extension RemoteControlPlane {
  /// Has the leader make one pass of maintenance over the shards of a database, by its server's own
  /// policy and whether or not it makes passes by itself (Docs/Shards/Placement.md).
  ///
  /// The request is not repeated. After `outcomeUnknown` call it again: another pass plans for the
  /// state that it finds.
  ///
  /// - Parameter isDryRun: Whether to change nothing, and to return the plans only.
  /// - Returns: The plans, in the order in which they were carried out.
  /// - Throws: `unknownDatabase`.
  public func maintain(
    _ database: DatabaseID, isDryRun: Bool = false
  ) async throws(ClusterError) -> [MaintenanceStep] {
    try await maintain(database, isDryRun: isDryRun, because: enclosingOrigin?.cause ?? cause)
  }

  /// The same with a reason, which the log records beside those of the planners.
  public func maintain(
    _ database: DatabaseID, isDryRun: Bool = false, because cause: String?
  ) async throws(ClusterError) -> [MaintenanceStep] {
    var request = MaintenanceRequest(database: database, isDryRun: isDryRun)
    request.cause = cause
    return try await maintain(request)
  }

  /// - Parameter progress: Called with the steps as they are carried out; not in a dry run.
  package func maintain(
    _ request: MaintenanceRequest, progress: ([MaintenanceStep]) -> Void = { _ in }
  ) async throws(ClusterError) -> [MaintenanceStep] {
    try await timed { () async throws(ClusterError) in
      var steps: [MaintenanceStep] = []
      let answer = try await self.link.answer(to: request) { payload in
        guard let page = try? MaintenancePage(decoding: payload), page.start <= steps.count else {
          return false
        }
        // If the leader changes during a pass, the next leader makes another. The steps of both
        // have taken effect.
        if request.isDryRun { steps.removeSubrange(page.start...) } else { progress(page.steps) }
        steps += page.steps
        return true
      }
      guard case .status = answer else { throw .unreadable }
      return steps
    }
  }
}
