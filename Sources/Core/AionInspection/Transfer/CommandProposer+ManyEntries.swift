import AionModel
import AionPlane

extension CommandProposer {
  /// So many keys are read one by one. A page may have a megabyte of others.
  private static var fewKeys: Int { 64 }

  /// The entries that these keys have, by their place in `keys`. Only pages that begin at one of
  /// them are fetched, however many other keys lie between.
  func entries(
    at keys: [[UInt8]], in database: DatabaseID
  ) async throws(ClusterError) -> [Int: MetadataEntry] {
    var found: [Int: MetadataEntry] = [:]
    guard _parts.client != nil else {
      let state = try await currentState(for: .anything, showing: .keys(keys, in: database))
      try state.requireMetadata(in: database)
      for (place, key) in keys.enumerated() { found[place] = state.metadata(key, in: database) }
      return found
    }
    let places = keys.indices.sorted { keys[$0].sorts(before: keys[$1]) }
    try await read(places[...], of: keys, in: database, into: &found)
    return found
  }

  /// - Parameter places: In the order of their keys.
  private func read(
    _ places: ArraySlice<Int>, of keys: [[UInt8]], in database: DatabaseID,
    into found: inout [Int: MetadataEntry]
  ) async throws(ClusterError) {
    guard places.count > Self.fewKeys, let first = places.first, let last = places.last else {
      for place in places { found[place] = try await metadata(keys[place], in: database) }
      return
    }
    let prefix = MetadataKey(database: database, bytes: keys[first].sharedPrefix(with: keys[last]))
    do { try await list(places, of: keys, under: prefix, into: &found) } catch {
      guard error.isForbidden else { throw error }
      // The role keys may have several prefixes, and no right to what they have in common.
      try await read(places.prefix(places.count / 2), of: keys, in: database, into: &found)
      try await read(places.dropFirst(places.count / 2), of: keys, in: database, into: &found)
    }
  }

  private func list(
    _ places: ArraySlice<Int>, of keys: [[UInt8]], under prefix: MetadataKey,
    into found: inout [Int: MetadataEntry]
  ) async throws(ClusterError) {
    var rest = places
    // A page begins above a key, so the first one is read by itself.
    while let first = rest.popFirst() {
      let page = try await ask(MetadataQuery(prefix: prefix, after: keys[first]))
      found[first] = try await metadata(keys[first], in: prefix.database)
      var entries = page.entries[...]
      while let place = rest.first, page.next?.sorts(before: keys[place]) != true {
        rest.removeFirst()
        while entries.first?.key.sorts(before: keys[place]) == true { entries.removeFirst() }
        if let entry = entries.first, entry.key == keys[place] { found[place] = entry }
      }
    }
  }
}

extension [UInt8] {
  func sharedPrefix(with other: [UInt8]) -> [UInt8] {
    let length = zip(self, other).prefix { $0 == $1 }.count
    return length == count ? self : Array(self[..<length])
  }

  /// As `lexicographicallyPrecedes`, but it compares eight bytes at a time.
  func sorts(before other: [UInt8]) -> Bool {
    withUnsafeBytes { own in other.withUnsafeBytes { compareBytes(own, $0) < 0 } }
  }
}
