package import AionModel
public import AionPlane

extension RemoteControlPlane: Settler {
  /// Not for use outside this package.
  public var _parts: _PlaneParts {
    _PlaneParts(.client(self), settler: self, numbers: writes.numbers)
  }

  package var hasUnsettledWrites: Bool { writes.hasUnsettledWrites }
  package var unsettledFootprint: WriteFootprint { writes.unsettledFootprint }

  package func settle(before scope: ReadScope) async throws(ClusterError) {
    guard freshness == .linearizable || scope == .transaction, writes.unsettled.affects(scope)
    else { return }
    try await inTime { [writes] () async throws(ClusterError) in
      try await writes.settle(before: scope)
    }
  }

  package func answer<Asked: StateQuery>(
    to query: Asked, after settler: any Settler
  ) async throws(ClusterError) -> Asked.Answer {
    try await timed { () async throws(ClusterError) in
      try await settler.settle(before: query.scope)
      return try await self.answer(to: query)
    }
  }

  @inline(never)
  func settleAndAnswer(_ query: Query) async throws(ClusterError) -> ReadAnswer {
    try await timed { () async throws(ClusterError) in
      try await self.settle(before: .catalog)
      return try await self.answer(to: query, after: nil)
    }
  }

  /// Ends the wait at this call's deadline. It may share the work of a call that has more time.
  fileprivate func inTime(
    _ settle: @escaping @Sendable () async throws(ClusterError) -> Void
  ) async throws(ClusterError) {
    try await timed { () async throws(ClusterError) in
      let outcome = await FirstOf.wait(atMost: self.link.timeLeft) { () -> ClusterError? in
        do throws(ClusterError) { try await settle() } catch { return error }
        return nil
      }
      guard let failure = outcome ?? .unsettled(because: "no answer in time") else { return }
      throw Task.isCancelled ? .cancelled : failure
    }
  }
}

extension CachedControlPlane: Settler {
  /// Not for use outside this package.
  public var _parts: _PlaneParts {
    _PlaneParts(.client(remote, cache: self), settler: self, numbers: remote.writes.numbers)
  }

  package var hasUnsettledWrites: Bool { unsettled.hasUnsettledWrites }
  package var unsettledFootprint: WriteFootprint { unsettled.unsettledFootprint }

  package func settle(before scope: ReadScope) async throws(ClusterError) {
    guard unsettled.affects(scope) else { return }
    try await remote.inTime { [unsettled] () async throws(ClusterError) in
      try await unsettled.settle(before: scope) { error, isOwn in
        !isOwn && error.isWorthRepeating(isOwn: isOwn)
      }
    }
  }

  /// For a cache, a write is settled only once the copy has it, too.
  func noteAbandoned(_ batch: CommandBatch) {
    let attempt: UnsettledWrites.Attempt = { [remote, mirror] in
      do throws(ClusterError) { try await mirror.settleAndCatchUp(with: remote) } catch {
        return error
      }
      return nil
    }
    if unsettled.count >= UnsettledWrites.limit {
      unsettled.addSuccessor(.everything, replacing: { _ in true }, attempt: attempt)
    }
    unsettled.add(batch, attempt: attempt)
  }
}

extension Mirror {
  @discardableResult
  func settleAndCatchUp(with remote: RemoteControlPlane) async throws(ClusterError) -> LogIndex {
    try await remote.timed { () async throws(ClusterError) in
      if remote.hasUnsettledWrites { try await remote.settle(before: .transaction) }
      return try await self.catchUp(with: remote)
    }
  }
}
