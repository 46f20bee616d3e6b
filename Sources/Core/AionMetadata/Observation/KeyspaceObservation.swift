import AionCatalog
import AionModel

/// Keeps the decoded entries of a keyspace, and decodes only those that change.
struct KeyspaceObservation<Value: Codable & Sendable>: AsyncSequence, AsyncIteratorProtocol,
  Sendable
{
  private let keyspace: Keyspace<Value>
  /// Nil after the end, and after an error.
  private var follower: MetadataFollower?
  private var stored = OrderedTree<MetadataKey, [UInt8]>()
  /// In the order of `stored`.
  private var entries: [Keyspace<Value>.Entry] = []

  init(of keyspace: Keyspace<Value>, by follower: MetadataFollower) {
    self.keyspace = keyspace
    self.follower = follower
  }

  func makeAsyncIterator() -> Self { self }

  mutating func next(
    isolation actor: isolated (any Actor)?
  ) async throws(ClusterError) -> [Keyspace<Value>.Entry]? {
    do throws(ClusterError) {
      while let update = try await follower?.next() {
        switch update {
        case .all(let listed): try replace(by: listed)
        case .edits(let edits): guard try apply(edits) else { continue }
        }
        return entries
      }
    } catch {
      follower = nil
      guard error == .closed else { throw error }
    }
    return nil
  }

  private mutating func replace(by listed: OrderedTree<MetadataKey, [UInt8]>) throws(ClusterError) {
    stored = listed
    entries = try listed.elements.map { entry throws(ClusterError) in
      try keyspace.entry(key: entry.key.bytes, value: entry.value)
    }
  }

  /// - Returns: Whether a value has changed.
  private mutating func apply(_ edits: [MetadataChange.Edit]) throws(ClusterError) -> Bool {
    // Only the last edit of a key was ever part of a state.
    let last = Dictionary(
      edits.map { (MetadataKey(database: keyspace.database, bytes: $0.key), $0.value) }
    ) { $1 }
    let changed = last.filter { stored[$0.key] != $0.value }.sorted { $0.key < $1.key }
    for (key, value) in changed {
      let place = stored.rank(of: key)
      let new = try value.map { value throws(ClusterError) in
        [try keyspace.entry(key: key.bytes, value: value)]
      }
      entries.replaceSubrange(place..<stored.rank(after: key), with: new ?? [])
      stored[key] = value
    }
    return !changed.isEmpty
  }
}
