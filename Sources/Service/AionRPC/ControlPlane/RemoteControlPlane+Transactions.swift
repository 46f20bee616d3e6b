package import AionCatalog
import AionMetadata
package import AionModel

extension RemoteControlPlane: GroupClient {
  package var connections: ObjectIdentifier { ObjectIdentifier(link) }
  package var currentLog: LogOfClient { link.directory.cluster.log }

  nonisolated(nonsending) package func synchronizedCopy() async -> ClusterSnapshot? { nil }

  nonisolated(nonsending) package func send(
    _ read: CheckedRead, in era: Era
  ) async throws(ClusterError) -> CheckedRead.Answer {
    var request = QueryRequest(read, read.checkedAt.map { .local(atLeast: $0) } ?? .linearizable)
    request.era = era
    let member = link.directory.connected
    if let refusal = link.directory.cluster.refusal(of: request) { throw refusal }
    let call = member.map { ShortCall(request, to: $0, over: link, within: timeout) }
    await call?.wait()
    var answer = call?.readAnswer()
    if answer == nil { answer = try await send(request, after: call) }
    guard let decoded = answer.flatMap(CheckedRead.decode) else { throw .unreadable }
    return decoded
  }

  @inline(never)
  private func send(
    _ request: QueryRequest, after call: ShortCall?
  ) async throws(ClusterError) -> ReadAnswer? {
    let first = call?.attempt()
    return try await timed(until: call?.deadline) { () async throws(ClusterError) in
      let answer = try await self.link.answer(to: request, after: first)
      return if case .read(let read) = answer { read } else { nil }
    }
  }

  nonisolated(nonsending) package func commit(
    _ batch: CommandBatch, in log: LogOfClient?, through plane: any CommandProposer
  ) async throws(ClusterError) -> Applied {
    try await OwnCluster.$required.withValue(log) { () -> BatchOutcome in
      do throws(ClusterError) { return .success(try await plane.propose(batch)) } catch {
        return .failure(error)
      }
    }.get()
  }

  nonisolated(nonsending) package func presentVersions() async throws(ClusterError)
    -> VersionPair
  {
    try await reading(.linearizable).versions()
  }

  /// Comes before the read that it is for. If the versions still hold at the commit, they have held
  /// for that read, too.
  @inline(never)
  func noteCatalog(in transaction: any EnclosingTransaction) async throws(ClusterError) {
    try transaction.noteCatalog(await versions())
  }

  private func versions() async throws(ClusterError) -> VersionPair {
    let found = try await answer(to: .versions, after: nil)
    return VersionPair(catalog: found.catalogVersion, placement: found.placementEpoch)
  }

  /// Writes only to the log that has given the outermost hold. The others are no older.
  @inline(never)
  func outcome(of fenced: FencedBatch) async throws(ClusterError) -> Applied {
    let outermost = fenced.fences.first { $0.log != nil }
    let log = outermost?.log.map { LogOfClient(cluster: $0.cluster, era: $0.era) }
    let result = await OwnCluster.$required.withValue(log ?? OwnCluster.required) {
      () -> BatchOutcome in
      do throws(ClusterError) { return .success(try await outcome(asItIs: fenced.batch)) } catch {
        return .failure(error)
      }
    }
    if case .failure(let error) = result, let outermost, error == log?.refusal(after: currentLog) {
      throw Fence.lossOfLog(of: outermost.key)
    }
    return try fenced.result(of: result)
  }
}

extension CachedControlPlane: GroupClient {
  package var connections: ObjectIdentifier { remote.connections }
  package var currentLog: LogOfClient { remote.currentLog }
  package var pinTickets: PinTickets { remote.pinTickets }

  nonisolated(nonsending) package func synchronizedCopy() async throws(ClusterError)
    -> ClusterSnapshot?
  {
    try await mirror.catchUp(with: remote)
    return snapshot()
  }

  nonisolated(nonsending) package func send(
    _ read: CheckedRead, in era: Era
  ) async throws(ClusterError) -> CheckedRead.Answer {
    try await remote.send(read, in: era)
  }

  nonisolated(nonsending) package func presentVersions() async throws(ClusterError)
    -> VersionPair
  {
    try await remote.presentVersions()
  }

  nonisolated(nonsending) package func commit(
    _ batch: CommandBatch, in log: LogOfClient?, through plane: any CommandProposer
  ) async throws(ClusterError) -> Applied {
    try await remote.commit(batch, in: log, through: plane)
  }
}
