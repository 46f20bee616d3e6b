package import AionModel

/// The part of a control plane that knows its `UnsettledWrites`.
package protocol Settler: AnyObject, Sendable {
  /// Every read asks this first, so it takes no lock.
  var hasUnsettledWrites: Bool { get }
  var unsettledFootprint: WriteFootprint { get }

  /// Returns once each write that has ended without an outcome, and could affect the read, has
  /// applied or can never apply.
  ///
  /// - Throws: Why one cannot be settled; `cancelled`.
  func settle(before scope: ReadScope) async throws(ClusterError)
}

extension CommandProposer {
  /// Nil while every write has its outcome.
  @inline(__always)
  package var pendingSettler: (any Settler)? {
    guard let settler = _parts.settler, settler.hasUnsettledWrites else { return nil }
    return settler
  }

  /// As `read`, for a closure that is known to look only at `scope`.
  @inline(__always)
  nonisolated(nonsending) package func read<Answer: Sendable>(
    _ scope: ReadScope, _ body: @Sendable (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    if case .catalog = scope, let transaction = enclosingTransaction {
      return try await readCatalog(in: transaction, body)
    }
    guard let settler = pendingSettler else { return try await read(body) }
    return try await read(scope, after: settler, body)
  }

  @inline(never)
  private func readCatalog<Answer: Sendable>(
    in transaction: any EnclosingTransaction,
    _ body: @Sendable (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    let state = try await read(.catalog, after: pendingSettler) { $0 }
    try transaction.noteCatalog(VersionPair(of: state))
    return try body(state)
  }

  @inline(never)
  private func read<Answer: Sendable>(
    _ scope: ReadScope, after settler: (any Settler)?,
    _ body: @Sendable (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    try await settler?.settle(before: scope)
    return try await ReadScope.$ofClosure.withValue(.nothing) {
      do throws(ClusterError) {
        return Result<Answer, ClusterError>.success(try await read(body))
      } catch {
        return .failure(error)
      }
    }.get()
  }
}
