import AionModel
import AionPlane

/// Keeps the decoded entries of a keyspace, and decodes only those that change.
struct KeyspaceObservation<Space: KeyspaceProtocol>: AsyncSequence, AsyncIteratorProtocol,
  Sendable
{
  private typealias Entry = Space.Entry

  /// Up to this many changes are made in place, and each moves the rest of the array. For more, it
  /// is cheaper to build a new array in one pass.
  private static var fewChanges: Int { 16 }

  private let keyspace: Space
  private let plane: any CommandProposer
  private let skipsOlderStates: Bool
  /// With a limit, each update decodes the first entries anew, and `stored` has the invalid ones.
  private let limit: Int?
  /// Nil after the end, and after an error.
  private var follower: MetadataFollower?
  /// Set at the first element if older states are skipped. It then reads the changes in a task of
  /// its own, with a copy of `follower`.
  private var newest: NewestUpdates?
  /// The stored bytes of the entries, except the invalid ones that the keyspace skips.
  private var stored = MetadataFollower.Entries()
  /// In the order of `stored`.
  private var entries: [Entry] = []
  /// Thrown in place of the first element.
  private var refusal: ClusterError?

  /// - Parameter key: Nil for all keys.
  init(
    of keyspace: Space, at key: MetadataKey? = nil, on plane: some CommandProposer,
    skipsOlderStates: Bool = false, limit: Int? = nil
  ) {
    self.limit = limit
    self.keyspace = keyspace
    self.plane = plane
    self.skipsOlderStates = skipsOlderStates
    do throws(ClusterError) {
      _ = try keyspace.checked(limit ?? 0)
      let query =
        if let key { MetadataQuery(key: key) } else {
          MetadataQuery(prefix: try keyspace._untyped.storedPrefix())
        }
      follower = MetadataFollower(of: query, on: plane)
    } catch { refusal = error }
  }

  func makeAsyncIterator() -> Self { self }

  mutating func next(
    isolation actor: isolated (any Actor)?
  ) async throws(ClusterError) -> [Space.Entry]? {
    if let refusal = refusal.take() { throw refusal }
    try await plane.refuseInTransactionOfCluster("an observer")
    do throws(ClusterError) {
      while let update = try await nextUpdate() {
        if let limit { return try first(limit, after: update) }
        switch update {
        case .all(let listed): try replace(by: listed)
        case .edits(let edits, let index): guard try apply(edits, at: index) else { continue }
        }
        return entries
      }
    } catch {
      follower = nil
      newest = nil
      guard error == .closed else { throw error }
    }
    return nil
  }

  nonisolated(nonsending) private mutating func nextUpdate() async throws(ClusterError)
    -> MetadataFollower.Update?
  {
    guard skipsOlderStates else { return try await follower?.next() }
    if newest == nil, let follower {
      newest = NewestUpdates(of: follower, in: keyspace._untyped.database)
    }
    return try await newest?.next()
  }

  private mutating func first(
    _ limit: Int, after update: MetadataFollower.Update
  ) throws(ClusterError) -> [Entry] {
    stored.apply(update, in: keyspace._untyped.database)
    var first: [Entry] = []
    var rest = stored.elements.makeIterator()
    while first.count < limit, let (key, written) = rest.next() {
      if let entry = try keyspace.entry(key: key.bytes, value: written.value) {
        first.append(entry)
      }
    }
    return first
  }

  private mutating func replace(by listed: MetadataFollower.Entries) throws(ClusterError) {
    stored = listed
    entries = []
    for (key, written) in listed.elements {
      if let entry = try keyspace.entry(key: key.bytes, value: written.value) {
        entries.append(entry)
      } else {
        stored[key] = nil
      }
    }
  }

  /// - Returns: Whether the reader gets another element.
  private mutating func apply(
    _ edits: [MetadataChange.Edit], at index: LogIndex
  ) throws(ClusterError) -> Bool {
    // If one log entry edits a key twice, only the second edit counts. No reader could ever see the
    // value in between.
    let last = Dictionary(
      edits.map { (MetadataKey(database: keyspace._untyped.database, bytes: $0.key), $0.value) }
    ) { $1 }
    var changes: [(place: Range<Int>, key: MetadataKey, bytes: [UInt8]?, new: [Entry])] = []
    // An edit that repeats the stored value is normally no news. If states are skipped, it is: the
    // key may have been deleted in a skipped state, and then put back.
    let news = last.filter { skipsOlderStates || stored[$0.key]?.value != $0.value }
    for (key, value) in news.sorted(by: { $0.key < $1.key }) {
      let place = stored.rank(of: key)..<stored.rank(after: key)
      if let value, let entry = try keyspace.entry(key: key.bytes, value: value) {
        changes.append((place, key, value, [entry]))
      } else if !place.isEmpty {
        changes.append((place, key, nil, []))
      }
    }
    replaceEntries(changes.map { ($0.place, $0.new) })
    for change in changes {
      stored.set(change.key.bytes, in: keyspace._untyped.database, to: change.bytes, at: index)
    }
    return !changes.isEmpty
  }

  /// - Parameter changes: In ascending order. Each place refers to `entries` as it is before the
  ///   first of these changes.
  private mutating func replaceEntries(_ changes: [(place: Range<Int>, new: [Entry])]) {
    guard changes.count > Self.fewChanges else {
      for (place, new) in changes.reversed() { entries.replaceSubrange(place, with: new) }
      return
    }
    var merged: [Entry] = []
    var copied = 0
    for (place, new) in changes {
      merged += entries[copied..<place.lowerBound]
      merged += new
      copied = place.upperBound
    }
    merged += entries[copied...]
    entries = merged
  }
}
