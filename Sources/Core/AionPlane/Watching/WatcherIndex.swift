import AionCatalog
import AionModel

/// Finds the watchers of a change without going through the others.
///
/// Watchers are independent of each other, so their order does not matter.
struct WatcherIndex {
  /// All watchers with one filter.
  // Only used under the lock of the feed.
  private final class Group: @unchecked Sendable {
    var ofBatches: Set<Watcher> = []
    var ofEntries: Set<Watcher> = []
    /// The last change that has matched.
    var matched = LogIndex.zero
    /// Of the change that is being matched; nil if its summary lacks some.
    var edits: [MetadataChange.Edit]? = []
  }

  private(set) var all: Set<Watcher> = []
  private(set) var unfiltered: Set<Watcher> = []
  private var groups: [DatabaseID?: [ChangeFilter: Group]] = [:]
  private var prefixes = OrderedTree<MetadataKey, Group>()

  var hasFilters: Bool { !groups.isEmpty }

  mutating func add(_ watcher: Watcher) {
    all.insert(watcher)
    if watcher.interest == .everything { unfiltered.insert(watcher) }
    for filter in watcher.interest.filters {
      let known = self[filter]
      let group = known ?? Group()
      if known == nil { self[filter] = group }
      switch watcher.interest {
      case .batches: group.ofBatches.insert(watcher)
      case .entries: group.ofEntries.insert(watcher)
      }
    }
  }

  mutating func remove(_ watcher: Watcher) {
    all.remove(watcher)
    unfiltered.remove(watcher)
    for filter in watcher.interest.filters {
      guard let group = self[filter] else { continue }
      group.ofBatches.remove(watcher)
      group.ofEntries.remove(watcher)
      if group.ofBatches.isEmpty, group.ofEntries.isEmpty { self[filter] = nil }
    }
  }

  private subscript(filter: ChangeFilter) -> Group? {
    get { groups[filter.databaseID]?[filter] }
    set {
      groups[filter.databaseID, default: [:]][filter] = newValue
      if groups[filter.databaseID]?.isEmpty == true { groups[filter.databaseID] = nil }
      guard case .metadata(let prefix, let database) = filter.subject else { return }
      prefixes[MetadataKey(database: database, bytes: prefix)] = newValue
    }
  }

  /// Gives a change to the watchers with a filter that matches it.
  func deliver(_ change: Change, size: ByteCount, waking sleepers: inout [Watcher.Sleeper]) {
    guard hasFilters else { return }
    for group in groups(matching: change) {
      for watcher in group.ofBatches where watcher.start <= change.index {
        watcher.offer(change, size: size + change.summary.size)
        if let sleeper = watcher.sleeper.take() { sleepers.append(sleeper) }
      }
      let edits = exchange(&group.edits, with: [])
      guard edits?.isEmpty != true else { continue }
      let own = edits.map { MetadataChange(index: change.index, edits: $0) }
      let ownSize = own?.size ?? .zero
      for watcher in group.ofEntries where watcher.start <= change.index {
        if let own { watcher.offer(own, size: ownSize) } else { watcher.miss(from: change.index) }
        if let sleeper = watcher.sleeper.take() { sleepers.append(sleeper) }
      }
    }
  }

  private func groups(matching change: Change) -> [Group] {
    var found: [Group] = []
    func add(_ group: Group?) {
      guard let group, group.matched != change.index else { return }
      group.matched = change.index
      found.append(group)
    }
    for topic in change.summary.topics {
      switch topic {
      case .node(let node): add(self[.node(node)])
      case .database(let id): add(self[.database(id)])
      case .table(let key):
        add(self[.table(key)])
        add(self[.database(key.database)])
      case .entry(let key, let value, let id):
        add(self[.database(id)])
        forEachPrefix(of: key, in: id) { group in
          add(group)
          if !group.ofEntries.isEmpty { group.edits?.append(.init(key: key, value: value)) }
        }
      case .wholeDatabase(let id), .manyEntries(let id, _):
        for (filter, group) in groups[id] ?? [:] where filter.matches(topic) {
          add(group)
          if case .manyEntries = topic { group.edits = nil }
        }
      }
    }
    return found
  }

  /// Goes down the watched prefixes that sort before the key. From one that does not begin the key,
  /// it skips to the bytes that the two share: none in between can begin it.
  private func forEachPrefix(of key: [UInt8], in database: DatabaseID, _ body: (Group) -> Void) {
    var rank = prefixes.rank(after: MetadataKey(database: database, bytes: key))
    while rank > 0 {
      let (prefix, group) = prefixes.element(at: rank - 1)
      guard prefix.database == database else { return }
      if key.starts(with: prefix.bytes) {
        body(group)
        rank -= 1
      } else {
        let shared = zip(key, prefix.bytes).prefix { $0.0 == $0.1 }.map(\.0)
        rank = prefixes.rank(after: MetadataKey(database: database, bytes: shared))
      }
    }
  }
}
