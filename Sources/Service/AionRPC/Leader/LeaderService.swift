package import AionCatalog
package import AionLeadership
package import AionModel

/// The requests that this release serves beside those of `Operation`; the frequent ones first.
package enum KnownRequests {
  package static let all: [any FurtherRequest.Type] = [
    QueryRequest.self, HostRequest.self, MaintenanceRequest.self, ShardHealthRequest.self,
    PolicyRequest.self, ForecastRequest.self, StopRequest.self, FailOverRequest.self,
    OrphanRequest.self, SpaceRequest.self, BackupNote.self, ViewRequest.self,
    RestoreRequest.self, ReviewRequest.self, MemberFactsRequest.self, StrayNote.self,
    ExpiryRequest.self,
  ]
}

/// A service that supervises nodes and shards while it leads. Otherwise it throws `notLeader`.
package protocol LeaderService: Sendable {
  typealias Author = ChangeOrigin.Author

  /// Runs one maintenance pass over a database, or only plans it, and passes its steps on.
  ///
  /// - Parameter steps: Returns false to end the pass.
  func maintain(
    _ request: MaintenanceRequest, steps: @escaping @Sendable ([MaintenanceStep]) async -> Bool
  ) async throws(ClusterError)

  func answer(host request: HostRequest) async throws(ClusterError) -> HostAnswer
  func shardHealth(
    _ request: ShardHealthRequest
  ) async throws(ClusterError) -> ShardHealthRequest.Answer
  func policyReports(_ request: PolicyRequest) async throws(ClusterError) -> [PolicyReport]
  func forecast(_ request: ForecastRequest) async throws(ClusterError) -> ForecastPage
  func reserveStop(_ request: StopRequest, by author: Author?) async throws(ClusterError)
  func failOver(_ request: FailOverRequest, by author: Author?) async throws(ClusterError)
  func orphans(_ request: OrphanRequest, by author: Author?) async throws(ClusterError) -> [Orphan]
  func compare(
    _ request: RestoreRequest, by author: Author?
  ) async throws(ClusterError) -> RestoreComparison
  func noteStray(_ node: NodeID) throws(ClusterError)
  func space() throws(ClusterError) -> SpaceReport
  func review(_ commands: [Command]) async throws(ClusterError) -> Review
  func view(_ request: ViewRequest) async throws(ClusterError) -> ConsoleView

  // Any member answers these.
  func noteBackup()
  var ownFacts: MemberFacts { get }
}
