package import AionCatalog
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

extension ReadScope {
  /// The scope of the closure of `read`, which the control plane cannot look into.
  @TaskLocal package static var ofClosure = ReadScope.anything
}

extension CommandProposer {
  /// Nil while every write has its outcome.
  @inline(__always)
  package var pendingSettler: (any Settler)? {
    guard let settler = _parts.settler, settler.hasUnsettledWrites else { return nil }
    return settler
  }

  /// As `read`, for a closure of the library that looks only at `scope`. It may run under the
  /// state's lock.
  ///
  /// - Parameter keys: The keys that must not be overdue; by default all of the scope.
  @inline(__always)
  nonisolated(nonsending) package func read<Answer: Sendable>(
    _ scope: ReadScope, showing keys: VisibleKeys? = nil,
    _ body: @Sendable (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    guard Enclosure.current == nil else { return try await readEnclosed(scope, keys, body) }
    let parts = _parts
    if let expirer = parts.store?.startedExpirer {
      return try await read(scope, showing: keys ?? VisibleKeys(scope), by: expirer, body)
    }
    if parts.settler?.hasUnsettledWrites != true {
      if let store = parts.loneStore { return try store.readInPlace(body) }
      if !parts.confirmsReads { return try await read(body) }
    }
    return try await readAsLibrary(scope, body)
  }

  /// The control plane's own `read` would take it for one that no commit checks.
  @inline(never)
  nonisolated(nonsending) private func readEnclosed<Answer: Sendable>(
    _ scope: ReadScope, _ keys: VisibleKeys?,
    _ body: @Sendable (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    guard scope != .nothing, let transaction = try await admitRead(of: scope) else {
      return try await Enclosure.leaving { () throws(ClusterError) in
        try await read(scope, showing: keys, body)
      }
    }
    let state = try await Enclosure.leaving { () throws(ClusterError) in
      try await readAsLibrary(.catalog) { $0 }
    }
    try transaction.noteCatalog(VersionPair(of: state))
    return try body(state)
  }

  @inline(never)
  nonisolated(nonsending) private func read<Answer: Sendable>(
    _ scope: ReadScope, showing keys: VisibleKeys, by expirer: Expirer,
    _ body: @Sendable (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    let (answer, suspects) = try await readAsLibrary(scope) {
      state throws(ClusterError) -> (Answer?, [MetadataRange]) in
      let suspects = expirer.suspects(among: keys, in: state)
      return (suspects.isEmpty ? .some(try body(state)) : nil, suspects)
    }
    if let answer { return answer }
    try await expirer.deleteOverdue(in: suspects)
    return try await readAsLibrary(scope, body)
  }

  /// Waits for what the scope needs, and tells the control plane that it need wait for no more.
  @inline(never)
  nonisolated(nonsending) private func readAsLibrary<Answer: Sendable>(
    _ scope: ReadScope, _ body: @Sendable (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    let settler = pendingSettler
    let parts = _parts
    if settler == nil, let store = parts.loneStore { return try store.readInPlace(body) }
    guard settler != nil || parts.confirmsReads else { return try await read(body) }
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
