import AionModel
import AionPlane

/// The reads of a control plane. In the closure of a transaction, they are that transaction's.
struct PlaneKeys: KeySource {
  let plane: any CommandProposer

  nonisolated(nonsending) func value(
    of key: MetadataKey, readAs type: ValueType
  ) async throws(ClusterError) -> [UInt8]? {
    let joined: [UInt8]?? = try await plane.enclosingAttempt?.join {
      edit throws(ClusterError) -> [UInt8]? in try await edit.value(of: key, readAs: type)
    }
    if let joined { return joined }
    guard plane._parts.store != nil else {
      return try await plane.read(MetadataQuery(key: key)).entries.first?.value
    }
    return try await plane.read(.keys(.key(key))) { state throws(ClusterError) in
      try state.value(of: key)
    }
  }

  nonisolated(nonsending) func values(
    of keys: [[UInt8]], in database: DatabaseID, readAs type: ValueType
  ) async throws(ClusterError) -> [[UInt8]?] {
    let scope = ReadScope.keys(.range(MetadataRange(around: keys, in: database)))
    if plane.enclosingAttempt == nil,
      case .state(let state) = try await PageSource(
        plane, for: scope, showing: .keys(keys, in: database))
    {
      return try state.values(of: keys, in: database)
    }
    // A transaction keeps to one state, also if the values need several requests.
    return try await onlyRefusing {
      try await plane.atomically { try await $0.values(of: keys, in: database, readAs: type) }
    }
  }

  nonisolated(nonsending) func collect<Element: Sendable>(
    _ listing: RangeListing<Element>, readAs type: ValueType?
  ) async throws(ClusterError) -> [Element] {
    let joined = try await plane.enclosingAttempt?.join { edit throws(ClusterError) in
      try await edit.collect(listing, readAs: type)
    }
    if let joined { return joined }
    let query = listing.next
    return try await PageSource(plane, for: query?.scope ?? .nothing, showing: query?.visibleKeys)
      .collect(listing)
  }

  nonisolated(nonsending) func collect<Element: Sendable>(
    _ listing: RangeListing<Element>, by index: IndexDefinition, readAs type: ValueType?
  ) async throws(ClusterError) -> [Element] {
    // Only a transaction of the caller's can write the rows, and must know their type.
    let type = plane.enclosingAttempt == nil ? nil : type
    return try await onlyRefusing {
      try await plane.atomically { try await $0.collect(listing, by: index, readAs: type) }
    }
  }

  nonisolated(nonsending) func count(of rows: IndexRange) async throws(ClusterError) -> Int {
    try await onlyRefusing { try await plane.atomically { try await $0.count(of: rows) } }
  }

  nonisolated(nonsending) func count(in range: MetadataRange) async throws(ClusterError) -> Int {
    let joined = try await plane.enclosingAttempt?.join { edit throws(ClusterError) in
      try await edit.count(in: range)
    }
    if let joined { return joined }
    let query = CountQuery(of: range)
    return try await PageSource(plane, for: query.scope).answer(to: query)
  }
}

/// For a transaction of the library's own, whose closure throws nothing but `ClusterError`.
nonisolated(nonsending) func onlyRefusing<Answer>(
  _ transaction: nonisolated(nonsending) () async throws -> Answer
) async throws(ClusterError) -> Answer {
  do { return try await transaction() } catch {
    guard let refusal = error as? ClusterError else { preconditionFailure("a read threw \(error)") }
    throw refusal
  }
}
