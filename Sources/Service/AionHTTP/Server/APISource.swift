package import AionCatalog
package import AionLeadership
package import AionModel
package import AionRPC

/// What the interface needs of its member. Requests that need the leader are passed on to it.
package protocol APISource: FeedService {
  var cluster: ClusterID { get }
  var settings: ReplicaPlacementPolicy { get }

  func snapshot(_ freshness: Freshness) async throws(ClusterError) -> ClusterSnapshot
  func status() async -> ServiceStatus

  /// - Parameter client: Its rights have been checked.
  func propose(
    _ batch: CommandBatch, for client: ClientIdentity
  ) async throws(ClusterError) -> Applied
  func send(
    _ request: HostRequest, for client: ClientIdentity
  ) async throws(ClusterError) -> HostAnswer
  func send(
    _ request: ElectorRequest, for client: ClientIdentity
  ) async throws(ClusterError) -> ElectorAnswer
  func forecast(
    _ request: ForecastRequest, for client: ClientIdentity
  ) async throws(ClusterError) -> [String]

  func health(
    _ request: ShardHealthRequest, for client: ClientIdentity
  ) async throws(ClusterError) -> ShardHealthPage
  /// A view of the console: the leader's if there is one, else this member's.
  ///
  /// - Parameter limit: How long the leader may take.
  func view(
    _ target: String, within limit: Duration, for client: ClientIdentity
  ) async -> ConsoleView
}
