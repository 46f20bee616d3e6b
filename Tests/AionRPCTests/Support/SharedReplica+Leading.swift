import AionModel
import AionPlane
import AionRPC

/// A leader without a supervisor. It answers what the state alone can tell.
extension SharedReplica: LeaderService {
  private var unknown: ClusterError {
    .other(sqlState: "0A000", message: "this server does not watch shards")
  }

  /// Has more plans than fit on a page. Their status repeats the cause, if there is one.
  func maintain(
    _ request: MaintenanceRequest, steps: @escaping @Sendable ([MaintenanceStep]) async -> Bool
  ) async throws(ClusterError) {
    guard plane.leader == replica else { throw plane.refusal() }
    _ = await steps(
      (1...1_500).map { number in
        MaintenanceStep(
          kind: "repair", plan: "\(request.database)/1/shard-\(number)",
          status: request.cause ?? (request.isDryRun ? "planned" : "applied at epoch 7"))
      })
  }

  func policyReports(_ request: PolicyRequest) async throws(ClusterError) -> [PolicyReport] {
    guard let candidate = request.candidate else { throw unknown }
    return [PolicyReport(candidate, in: try await snapshot(.linearizable))]
  }

  func review(_ commands: [Command]) async throws(ClusterError) -> Review {
    try await snapshot(.linearizable).review(commands)
  }

  var ownFacts: MemberFacts { MemberFacts(zone: nil, nodeExpiries: [:]) }

  func noteBackup() {}
  func answer(host _: HostRequest) throws(ClusterError) -> HostAnswer { throw unknown }
  func forecast(_: ForecastRequest) throws(ClusterError) -> ForecastPage { throw unknown }
  func reserveStop(_: StopRequest, by _: Author?) throws(ClusterError) { throw unknown }
  func failOver(_: FailOverRequest, by _: Author?) throws(ClusterError) { throw unknown }
  func orphans(_: OrphanRequest, by _: Author?) throws(ClusterError) -> [Orphan] { throw unknown }
  func noteStray(_: NodeID) throws(ClusterError) { throw unknown }
  func space() throws(ClusterError) -> SpaceReport { throw unknown }
  func view(_: ViewRequest) throws(ClusterError) -> ConsoleView { throw unknown }

  func shardHealth(_: ShardHealthRequest) throws(ClusterError) -> ShardHealthRequest.Answer {
    throw unknown
  }

  func compare(_: RestoreRequest, by _: Author?) throws(ClusterError) -> RestoreComparison {
    throw unknown
  }
}
