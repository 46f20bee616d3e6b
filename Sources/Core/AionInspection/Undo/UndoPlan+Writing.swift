package import AionModel
package import AionPlane

/// An undo has subtracted from a busy counter, and cannot show that only additions came before.
package struct UncertainSubtraction: Error {
  /// The entry of the undo.
  package let index: LogIndex
  package let counters: [MetadataKey]
}

extension UndoPlan {
  /// After so many attempts that additions have defeated, a batch expects no index of a counter.
  private static var strictAttempts: Int { 8 }
  /// The removal of an expiry is a put, which must always expect its index.
  private static var attempts: Int { 200 }

  /// - Throws: The store's error if nothing was written; `UncertainSubtraction`; `PartialWrite`.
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
    var watch = CounterWatch(of: self)
    try await plane.writeBatches(ofCounts: counts, growth: size.growth, progress: progress) {
      batches[$0].keys.map { keys[$0].write.command(in: range.database) }
    } send: { place, commands in
      try await send(batches[place], with: commands, to: plane, because: reason, &watch)
    }
  }

  nonisolated(nonsending) private func send(
    _ batch: UndoBatch, with writes: [Command], to plane: any CommandProposer,
    because reason: String?, _ watch: inout CounterWatch
  ) async throws {
    var entries = batch.entries
    entries.reason = reason
    let counters = batch.additions.map { keys[$0.key].key }
    for attempt in 1...Self.attempts {
      let onlyAdds = try await counters.isEmpty ? false : watch.catchUp(counters, on: plane)
      let isStrict = attempt <= Self.strictAttempts || !onlyAdds
      let commands =
        writes + batch.additions.flatMap { self.commands(of: $0, watch, isStrict: isStrict) }
      let index: LogIndex
      do {
        index = try await plane.writing(because: entries.cause) {
          try await plane.propose(CommandBatch(commands)).index
        }
      } catch {
        guard case Refusals.conditionFailed = error, onlyAdds, attempt < Self.attempts else {
          throw error
        }
        continue
      }
      let amounts = Array(zip(counters, batch.additions.map(\.amount)))
      watch.noteOwn(index, adding: isStrict ? amounts : [])
      if isStrict { return }
      if await watch.hasOnlyAdditions(to: counters, through: index, on: plane) { return }
      throw UncertainSubtraction(index: index, counters: counters)
    }
  }

  private func commands(
    of addition: UndoBatch.Addition, _ watch: CounterWatch, isStrict: Bool
  ) -> [Command] {
    let key = keys[addition.key].key
    let (index, value) = watch.expected[key] ?? (.zero, 0)
    // Even without an index, the addition must not create a counter that is gone by now.
    let condition: StateCondition =
      isStrict || addition.removesExpiry
      ? .metadata(key.bytes, in: key.database, hasIndex: index) : .existence(of: key)
    let commands: [Command] = [
      .check(condition),
      .addToMetadata(
        key.bytes, amount: addition.amount, in: key.database, atLeast: addition.bounds.least,
        atMost: addition.bounds.most),
    ]
    guard addition.removesExpiry else { return commands }
    // The addition refuses the batch if the sum overflows, or passes a bound.
    return commands + [
      .putMetadata(key.bytes, value: (value &+ addition.amount).json, in: key.database)
    ]
  }
}
