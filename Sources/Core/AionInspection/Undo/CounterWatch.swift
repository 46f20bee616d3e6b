import AionModel
import AionPlane

/// Knows up to which entry only additions have changed the counters of an undo, since its plan.
///
/// A batch expects the index of each counter, so that it never subtracts from one that was reset.
/// But a counter that is in use has a new index all the time. So this type reads the changes, and
/// moves the expected entry past the additions.
struct CounterWatch {
  /// The last entry of each counter up to which nothing else has happened to it.
  private(set) var expected: [MetadataKey: (index: LogIndex, value: Int)] = [:]
  /// The counters that must not get a TTL either, because the undo removes their expiry.
  private var permanent: Set<MetadataKey> = []
  private var disturbed: Set<MetadataKey> = []
  private var ownEntries: Set<LogIndex> = []
  private var checked: LogIndex
  private let database: DatabaseID

  init(of plan: UndoPlan) {
    checked = plan.end
    database = plan.range.database
    for addition in plan.batches.lazy.flatMap(\.additions) {
      let counter = plan.keys[addition.key]
      let last = counter.timeline.last
      expected[counter.key] = (last?.index ?? .zero, last.flatMap { Int(json: $0.value) } ?? 0)
      if addition.removesExpiry { permanent.insert(counter.key) }
    }
  }

  /// - Parameter amounts: What the entry has added to the counters whose index it has expected.
  mutating func noteOwn(_ index: LogIndex, adding amounts: [(MetadataKey, Int)]) {
    ownEntries.insert(index)
    for (key, amount) in amounts { expected[key] = (index, (expected[key]?.value ?? 0) &+ amount) }
  }

  /// - Returns: False if anything else than additions may have happened to one of these counters.
  nonisolated(nonsending) mutating func catchUp(
    _ counters: [MetadataKey], on plane: any CommandProposer
  ) async throws(ClusterError) -> Bool {
    let present = try await plane.entries(at: counters.map(\.bytes), in: database)
    guard present.count == counters.count, let newest = present.values.map(\.index).max(),
      await hasOnlyAdditions(to: counters, through: newest, on: plane)
    else { return false }
    for (place, entry) in present {
      expected[counters[place]] = (entry.index, Int(json: entry.value) ?? 0)
    }
    return true
  }

  /// - Parameter last: An entry that has changed one of the counters.
  nonisolated(nonsending) mutating func hasOnlyAdditions(
    to counters: [MetadataKey], through last: LogIndex, on plane: any CommandProposer
  ) async -> Bool {
    guard checked < last else { return disturbed.isDisjoint(with: counters) }
    let prefix = expected.keys.reduce(counters[0].bytes) { $0.sharedPrefix(with: $1.bytes) }
    var changes = plane.changeSource?
      .changes(from: checked.next, matching: .metadata(prefix: prefix, in: database))
      .makeAsyncIterator()
    while checked < last {
      // The member may no longer keep the changes, and the role keys may not read whole batches.
      guard let change = try? await changes?.next() else { return false }
      if !ownEntries.contains(change.index) { note(change) }
      checked = change.index
    }
    return disturbed.isDisjoint(with: counters)
  }

  private mutating func note(_ change: Change) {
    guard case .success = change.outcome else { return }
    // Another undo may have taken back the same entries.
    let isUndo = UndoneEntries(cause: change.batch.origin?.cause) != nil
    for case .writes(let write) in change.batch.commands.lazy.map(\.keys) {
      if case .add(let addition) = write, !isUndo,
        addition.expiry == nil || !permanent.contains(addition.key)
      {
        continue
      }
      if case .key(let key) = write.span {
        if expected[key] != nil { disturbed.insert(key) }
      } else {
        disturbed.formUnion(expected.keys.filter(write.span.contains))
      }
    }
  }
}
