import AionCatalog
import AionModel
import AionRPC

extension CommandProposer {
  /// So many keys are read one by one. A page may have a megabyte of others.
  private static var fewKeys: Int { 64 }

  /// The entries that these keys have. Only pages that begin at one of them are fetched, however
  /// many other keys lie between.
  func entries(
    at keys: [[UInt8]], in database: DatabaseID
  ) async throws(ClusterError) -> [[UInt8]: MetadataEntry] {
    var found: [[UInt8]: MetadataEntry] = [:]
    guard isServerClient else {
      let state = try await snapshot()
      try state.requireMetadata(in: database)
      for key in keys { found[key] = state.metadata(key, in: database) }
      return found
    }
    try await read(keys.sorted { $0.lexicographicallyPrecedes($1) }, in: database, into: &found)
    return found
  }

  private func read(
    _ keys: [[UInt8]], in database: DatabaseID, into found: inout [[UInt8]: MetadataEntry]
  ) async throws(ClusterError) {
    guard keys.count > Self.fewKeys, let first = keys.first, let last = keys.last else {
      for key in keys { found[key] = try await metadata(key, in: database) }
      return
    }
    let prefix = zip(first, last).prefix { $0 == $1 }.map(\.0)
    do { try await list(keys, under: prefix, in: database, into: &found) } catch {
      guard error.isForbidden else { throw error }
      // The role keys may have several prefixes, and no right to what they have in common.
      try await read(Array(keys[..<(keys.count / 2)]), in: database, into: &found)
      try await read(Array(keys[(keys.count / 2)...]), in: database, into: &found)
    }
  }

  private func list(
    _ keys: [[UInt8]], under prefix: [UInt8], in database: DatabaseID,
    into found: inout [[UInt8]: MetadataEntry]
  ) async throws(ClusterError) {
    var rest = keys[...]
    // A page begins above a key, so the first one is read by itself.
    while let key = rest.popFirst() {
      let page = try await ask(
        MetadataQuery(prefix: MetadataKey(database: database, bytes: prefix), after: key))
      found[key] = try await metadata(key, in: database)
      let entries = Dictionary(page.entries.map { ($0.key, $0) }) { $1 }
      while let next = rest.first, page.next?.lexicographicallyPrecedes(next) != true {
        found[rest.removeFirst()] = entries[next]
      }
    }
  }
}
