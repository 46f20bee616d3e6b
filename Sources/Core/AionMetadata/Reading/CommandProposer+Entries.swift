package import AionModel
package import AionPlane

extension CommandProposer {
  /// The entries of those keys that exist, all of one state.
  ///
  /// It takes one request, unless the values exceed one answer.
  package func entriesOfOneState(
    at keys: [[UInt8]], in database: DatabaseID
  ) async throws(ClusterError) -> [MetadataEntry] {
    try require(keys.count, atMost: Limits.commandsPerBatch, "keys of one read")
    var read = CheckedRead()
    read.subject = .keys(keys, in: database)
    let answer = try await ask(read)
    if answer.counts == [keys.count] { return answer.page.entries }
    return try await onlyRefusing {
      try await self.atomically { try await $0.entries(at: keys, in: database) }
    }
  }
}

extension AtomicEdit {
  /// The stored entries, without the writes of this transaction.
  nonisolated(nonsending) fileprivate func entries(
    at keys: [[UInt8]], in database: DatabaseID
  ) async throws(ClusterError) -> [MetadataEntry] {
    var missing = keys[...]
    var entries: [MetadataEntry] = []
    while !missing.isEmpty {
      let answer = try await read(.keys(Array(missing), in: database))
      guard let count = answer.counts.first, count > 0 else { throw .lacking("the keys") }
      entries += answer.page.entries
      missing = missing.dropFirst(count)
    }
    return entries
  }
}
