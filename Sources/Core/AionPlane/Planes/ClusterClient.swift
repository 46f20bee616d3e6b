package import AionCatalog
package import AionModel

/// What the calls need of a control plane that reaches its cluster over a network.
package protocol ClusterClient: ClusterHandle {
  /// The same for all clients that share their connections.
  var connections: ObjectIdentifier { get }
  var currentLog: LogOfClient { get }
  var pinTickets: PinTickets { get }

  /// Has a member answer the query.
  func answer<Asked: StateQuery>(to query: Asked) async throws(ClusterError) -> Asked.Answer

  /// First settles the writes that could affect the query, within the time of one call.
  func answer<Asked: StateQuery>(
    to query: Asked, after settler: any Settler
  ) async throws(ClusterError) -> Asked.Answer

  /// Reads from the pinned state now and then, until the task is cancelled or the state is lost.
  ///
  /// - Parameter prefix: One that the client may read.
  func renew(_ pin: StatePin, under prefix: MetadataKey) async

  /// Never fetches the whole state. The first read of a transaction is linearizable, and each later
  /// one gets a state that includes `checkedAt`.
  ///
  /// - Parameter era: The era of the log to which the index `read.checkedAt` belongs.
  nonisolated(nonsending) func send(
    _ read: CheckedRead, in era: Era
  ) async throws(ClusterError) -> CheckedRead.Answer

  /// The catalog version and the placement epoch of a state that has every acknowledged write.
  nonisolated(nonsending) func presentVersions() async throws(ClusterError) -> VersionPair

  /// A watch whose interest the member applies.
  ///
  /// - Parameter era: The era of the index. The watch throws `compacted` once the client has
  ///   another.
  func watch(_ interest: Interest, from index: LogIndex, in era: Era) -> any PageReader

  /// As `ChangeSource.changePage`, for an entry that the cluster has applied already. It tries only
  /// for as long as any other read.
  func appliedPage(
    of interest: Interest, from index: LogIndex
  ) async throws(ClusterError) -> ChangePage

  /// What the live nodes lack for the policy, by the leader's settings.
  func shortfalls(of policy: PlacementPolicy) async throws(ClusterError) -> [String]
}

extension ClusterClient {
  @inline(__always)
  func answer<Asked: StateQuery>(
    to query: Asked, afterAny settler: (any Settler)?
  ) async throws(ClusterError) -> Asked.Answer {
    guard let settler else { return try await answer(to: query) }
    return try await answer(to: query, after: settler)
  }
}

/// A client's copy of the state.
package protocol ClientCache: AnyObject, Sendable {
  var feed: ChangeFeed { get }

  /// The copy, once it has every acknowledged write.
  nonisolated(nonsending) func synchronizedCopy() async throws(ClusterError) -> ClusterSnapshot
}
