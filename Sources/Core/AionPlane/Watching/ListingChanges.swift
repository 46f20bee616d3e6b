package import AionCatalog
package import AionModel

/// What has changed under a prefix since the first of its pages was read.
///
/// The pages may be of different states. With these changes laid over them they show one state,
/// that at `through`, once no page is newer than that. Only the last edit of each key is kept.
package struct ListingChanges: Sendable {
  package struct LastEdit: Sendable {
    /// Nil if the key was deleted.
    package let value: [UInt8]?
    package let index: LogIndex
    /// A change does not carry it, so it is nil until `takeExpiries` has seen the entry.
    package fileprivate(set) var expiry: KeyExpiry?
    fileprivate var hasSeenEntry = false

    fileprivate init(_ value: [UInt8]?, at index: LogIndex) {
      self.value = value
      self.index = index
    }
  }

  private let prefix: MetadataKey
  private(set) var through: LogIndex
  /// They come after the deletions of `deletedRanges`.
  package private(set) var edits = OrderedTree<MetadataKey, LastEdit>()
  private var deletedRanges = DisjointRanges()

  init(under prefix: MetadataKey, after index: LogIndex) {
    self.prefix = prefix
    through = index
  }

  /// Whether a page's entry with this key is still in force.
  package func leavesAlone(_ key: [UInt8]) -> Bool {
    guard !edits.isEmpty || !deletedRanges.isEmpty else { return true }
    let key = stored(key)
    return edits[key] == nil && !deletedRanges.contains(key)
  }

  /// - Throws: `compacted` after a drop or an undrop, whose keys the change does not name.
  mutating func add(_ page: ChangePage) throws(ClusterError) {
    let sieve = ChangeSieve(.entries(prefix: prefix.bytes, prefix.database))
    for change in page.changes {
      for (command, topic) in sieve.likelyEffects(of: change) {
        if case .entry(let key, let value, prefix.database) = topic {
          set(key, to: value, at: change.index)
        } else if case .writes(.deleteRange(let range)) = command.keys {
          // Its topic has the prefix that its bounds share, which has further keys.
          deleteAll(in: range)
        } else if case .manyEntries(prefix.database, let deleted) = topic {
          guard !deleted.isEmpty else {
            throw .compacted(asked: change.index, oldest: change.index.next)
          }
          deleteAll(under: deleted)
        }
      }
    }
    for change in page.entries {
      for edit in change.edits { set(edit.key, to: edit.value, at: change.index) }
    }
    through = max(through, page.through)
  }

  /// The written keys whose entries `takeExpiries` has not seen.
  var keysOfUnknownExpiry: [[UInt8]] {
    edits.elements.compactMap { key, edit in
      edit.value == nil || edit.hasSeenEntry ? nil : key.bytes
    }
  }

  /// Only a write changes an expiry. So an entry of any state has that of the edit with its index.
  mutating func takeExpiries(of entries: [MetadataEntry]) {
    for entry in entries {
      guard var edit = edits[stored(entry.key)], edit.index == entry.index else { continue }
      edit.expiry = entry.expiry
      edit.hasSeenEntry = true
      edits[stored(entry.key)] = edit
    }
  }

  mutating func deleteAll(under deleted: [UInt8]) {
    deleteAll(in: MetadataRange(under: stored(deleted)))
  }

  private mutating func deleteAll(in range: MetadataRange) {
    guard range.overlaps(MetadataRange(under: prefix)) else { return }
    deletedRanges.insert(range)
    edits.removeAll(in: range)
  }

  func apply(to entries: inout MetadataFollower.Entries) {
    for range in deletedRanges.all { entries.removeAll(in: range) }
    for (key, edit) in edits.elements {
      entries.set(key.bytes, in: key.database, to: edit.value, at: edit.index)
    }
  }

  /// For a listing of one key, whose watch also has the keys that begin with it.
  mutating func keepOnlyEditOfPrefix() { edits = edits.filter { [prefix] in $0 == prefix } }

  /// Forgets the edits and deletions, once the pages have them.
  package mutating func removeAll() { self = ListingChanges(under: prefix, after: through) }

  package mutating func set(_ key: [UInt8], to value: [UInt8]?, at index: LogIndex) {
    if key.starts(with: prefix.bytes) { edits[stored(key)] = LastEdit(value, at: index) }
  }

  private func stored(_ key: [UInt8]) -> MetadataKey {
    MetadataKey(database: prefix.database, bytes: key)
  }
}
