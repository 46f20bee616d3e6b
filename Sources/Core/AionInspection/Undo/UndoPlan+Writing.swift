import AionModel
package import AionPlane

extension UndoPlan {
  /// How often a batch is tried while others add to a counter whose index it expects.
  private static var attempts: Int { 100 }

  /// The index of a counter, in a state up to which only additions have come after the plan.
  private typealias Indexes = [Int: LogIndex]

  /// - Throws: The store's error if nothing was written, else `PartialWrite`.
  nonisolated(nonsending) package func write(
    to plane: any CommandProposer, because reason: String? = nil,
    progress: WriteProgress = { _, _ in }
  ) async throws {
    var size = WriteSize()
    for place in batches.lazy.flatMap(\.keys) { size.add(keys[place].write.size) }
    // A counter counts with the last batch that adds to it.
    var lastBatches: [Int: Int] = [:]
    for (place, batch) in batches.enumerated() {
      for addition in batch.additions { lastBatches[addition.key] = place }
    }
    var counts = batches.map { $0.keys.count { keys[$0].changesEntry } }
    for place in lastBatches.values { counts[place] += 1 }
    try await plane.writeBatches(ofCounts: counts, growth: size.growth, progress: progress) {
      batches[$0].keys.map { keys[$0].write.command(in: range.database) }
    } send: { place, commands throws(ClusterError) in
      try await send(batches[place], with: commands, to: plane, because: reason)
    }
  }

  nonisolated(nonsending) private func send(
    _ batch: UndoBatch, with writes: [Command], to plane: any CommandProposer,
    because reason: String?
  ) async throws(ClusterError) {
    var entries = batch.entries
    entries.reason = reason
    var indexes = Indexes()
    for addition in batch.additions where addition.expectsIndex {
      indexes[addition.key] = keys[addition.key].timeline.last?.index ?? .zero
    }
    var checked = end
    for attemptsLeft in (0..<Self.attempts).reversed() {
      let mayRepeat = try await catchUp(&indexes, after: &checked, with: entries, on: plane)
      let commands = writes + batch.additions.flatMap { self.commands(of: $0, at: indexes[$0.key]) }
      let outcome = await plane.writing(because: entries.cause) {
        () async -> Result<Applied, ClusterError> in
        do throws(ClusterError) {
          return .success(try await plane.propose(CommandBatch(commands)))
        } catch { return .failure(error) }
      }
      guard case .failure(let refusal) = outcome else { return }
      guard case Refusals.conditionFailed = refusal, mayRepeat, attemptsLeft > 0 else {
        throw refusal
      }
    }
  }

  /// An addition must not create a counter that is gone by now.
  private func commands(of addition: UndoBatch.Addition, at index: LogIndex?) -> [Command] {
    let (key, id) = (keys[addition.key].key.bytes, range.database)
    return [
      .check(
        index.map { .metadata(key, in: id, hasIndex: $0) }
          ?? .existence(of: keys[addition.key].key)),
      .addToMetadata(
        key, amount: addition.amount, in: id, atLeast: addition.bounds.least,
        atMost: addition.bounds.most),
    ]
  }

  /// Moves the expected indexes past the additions that have come since the plan was made.
  /// Otherwise a counter that is in use could never be corrected.
  ///
  /// - Returns: Whether a further call may move them again. It is false if anything else has
  ///   happened to a counter, such as a put, or another undo of the same entries.
  nonisolated(nonsending) private func catchUp(
    _ indexes: inout Indexes, after checked: inout LogIndex, with entries: UndoneEntries,
    on plane: any CommandProposer
  ) async throws(ClusterError) -> Bool {
    guard !indexes.isEmpty, let source = plane.changeSource else { return false }
    let places = Array(indexes.keys)
    let present = try await plane.entries(at: places.map { keys[$0].key.bytes }, in: range.database)
    guard present.count == places.count else { return false }
    guard let newest = present.values.map(\.index).max(), newest > checked else { return true }
    let counters = Set(places.map { keys[$0].key })
    let bytes = counters.map(\.bytes)
    let prefix = bytes.reduce(bytes[0]) { $0.sharedPrefix(with: $1) }
    let filter = ChangeFilter.metadata(prefix: prefix, in: range.database)
    var changes = source.changes(from: checked.next, matching: filter).makeAsyncIterator()
    var reached = checked
    while reached < newest {
      // The member may no longer keep the changes, and the role keys may not read whole batches.
      guard let change = try? await changes.next(), change.onlyAdds(to: counters, without: entries)
      else { return false }
      reached = change.index
    }
    checked = newest
    for (number, entry) in present { indexes[places[number]] = entry.index }
    return true
  }
}

extension Change {
  fileprivate func onlyAdds(to counters: Set<MetadataKey>, without entries: UndoneEntries) -> Bool {
    guard case .success = outcome else { return true }
    let isSameUndo = UndoneEntries(cause: batch.origin?.cause)?.overlaps(entries) == true
    return batch.commands.allSatisfy { command in
      switch command.keys {
      case .writes(.add(let addition)): !isSameUndo || !counters.contains(addition.key)
      case .writes(let write):
        if case .key(let key) = write.span {
          !counters.contains(key)
        } else {
          !counters.contains(where: write.span.contains)
        }
      case .bookkeeping, .catalog, .reads, .drawsNumbers, .changesIndex, .dropsDatabase,
        .undropsDatabase,
        .purgesDatabase:
        true
      }
    }
  }
}
