package import AionModel
package import AionPlane

extension RemoteControlPlane: ClusterClient {
  package var connections: ObjectIdentifier {
    ObjectIdentifier(link.configuration.ownFeed ?? link as AnyObject)
  }
  package var currentLog: LogOfClient { link.directory.cluster.log }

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

  nonisolated(nonsending) package func presentVersions() async throws(ClusterError)
    -> VersionPair
  {
    try await reading(.linearizable).versions()
  }

  /// Comes before a read inside an enclosure. If the catalog's versions still hold at the commit,
  /// they have held for that read, too.
  @inline(never)
  func noteEnclosedRead(of scope: ReadScope) async throws(ClusterError) {
    try await admitRead(of: scope)?.noteCatalog(await versions())
  }

  private func versions() async throws(ClusterError) -> VersionPair {
    let found = try await answer(to: .versions, after: nil)
    return VersionPair(catalog: found.catalogVersion, placement: found.placementEpoch)
  }

  @inline(never)
  func outcome(enclosed batch: CommandBatch) async throws(ClusterError) -> Applied {
    if !batch.commands.allSatisfy(\.isOfSession) {
      try await Enclosure.current?.introduce(handle)
    }
    guard let fenced = try fence(batch) else { return try await outcome(asItIs: batch) }
    return try await outcome(of: fenced)
  }

  /// Writes only to the log that has given the outermost hold. The others are no older.
  private func outcome(of fenced: FencedBatch) async throws(ClusterError) -> Applied {
    let outermost = fenced.fences.first { $0.log != nil }
    let log = outermost?.log.map { LogOfClient(cluster: $0.cluster, era: $0.era) }
    let result = await LogOfClient.$required.withValue(log ?? .required) {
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

extension RemoteControlPlane {
  package var clusterMarks: ClusterMarks {
    ClusterMarks(id: link.directory.cluster.id, founding: link.directory.cluster.founding.marks)
  }

  nonisolated(nonsending) package func meetCluster() async throws(ClusterError) {
    guard link.directory.cluster.founding.marks == nil, link.directory.connected == nil else {
      return
    }
    _ = try await timed { () async throws(ClusterError) in
      try await self.link.answer(to: .versions, .local(atLeast: .zero), after: nil)
    }
  }
}

extension CachedControlPlane: ClientCache {
  nonisolated(nonsending) package func synchronizedCopy() async throws(ClusterError)
    -> ClusterSnapshot
  {
    try await mirror.catchUp(with: remote)
    return mirror.snapshot
  }
}
