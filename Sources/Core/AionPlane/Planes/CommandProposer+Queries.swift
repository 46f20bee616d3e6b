package import AionCatalog
package import AionModel

extension CommandProposer {
  /// For a query that `isBrief`. It is answered by `read`, which needs no copy of the state.
  nonisolated(nonsending) package func read<Asked: StateQuery>(
    _ query: Asked
  ) async throws(ClusterError) -> Asked.Answer {
    if let answer = try await enclosingTransaction?.answer(to: query) { return answer }
    if let sender = _parts.querySender {
      return try await sender.answer(to: query, afterAny: pendingSettler)
    }
    return try await read(query.scope, showing: query.visibleKeys) { state throws(ClusterError) in
      try query.answer(from: state)
    }
  }

  package func ask<Asked: StateQuery>(_ query: Asked) async throws(ClusterError) -> Asked.Answer {
    if let answer = try await enclosingTransaction?.answer(to: query) { return answer }
    if let sender = _parts.querySender {
      return try await sender.answer(to: query, afterAny: pendingSettler)
    }
    return try query.answer(
      from: try await currentState(for: query.scope, showing: query.visibleKeys))
  }

  /// A state that is as new as that of any other read. On a member of a group, `snapshot()` may
  /// lack acknowledged writes.
  package func currentState(
    for scope: ReadScope, showing keys: VisibleKeys? = nil
  ) async throws(ClusterError) -> ClusterSnapshot {
    try await read(scope, showing: keys) { $0 }
  }
}
