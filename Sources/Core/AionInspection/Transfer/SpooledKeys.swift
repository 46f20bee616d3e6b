import AionFiles
package import AionModel
package import AionPlane
import AionText
import AionWire

/// The entries under a prefix, in little memory however many they are.
///
/// The pages of a listing wait in a temporary file, beyond the first few megabytes. The changes
/// since then are in memory, and a reader lays them over the pages. When the changes pile up, they
/// are written into new pages.
package struct SpooledKeys: ListingStore {
  private static var longestInMemory: Int { 4 << 20 }
  /// The memory that the changes may take.
  private static var longestChanges: Int { 12 << 20 }
  /// The memory of an edit, besides its key and its value.
  private static var editOverhead: Int { 192 }

  private var file: NamelessFile?
  /// Where the file has each encoded page.
  private var places: [Range<Int>] = []
  /// The encoded pages, until there is a file.
  private var held: [[UInt8]] = []
  private var changes: ListingChanges?
  private var changesLength = 0

  package init() {}

  package mutating func add(_ page: [MetadataEntry]) throws(ClusterError) {
    var writer = WireWriter()
    MetadataQuery.encode(MetadataPage(entries: page, next: nil, index: .zero), into: &writer)
    held.append(writer.take())
    guard file != nil || held.reduce(0, { $0 + $1.count }) >= Self.longestInMemory else { return }
    do throws(SystemError) {
      if file == nil { file = try NamelessFile() }
      for bytes in exchange(&held, with: []) {
        try file?.append(bytes)
        let start = places.last?.upperBound ?? 0
        places.append(start..<start + bytes.count)
      }
    } catch {
      throw .other(
        sqlState: "58030",
        message:
          "the keys cannot be kept in \(NamelessFile.folder.shown): \(error); set TMPDIR to a "
          + "folder with room for them")
    }
  }

  package mutating func finish(with changes: ListingChanges) { self.changes = changes }

  /// Call it only after `finish`.
  package mutating func apply(_ edits: [MetadataChange.Edit], at index: LogIndex) throws {
    for edit in edits {
      changes?.set(edit.key, to: edit.value, at: index)
      changesLength += edit.key.count + (edit.value?.count ?? 0) + Self.editOverhead
    }
    guard changesLength >= Self.longestChanges else { return }
    var rewritten = SpooledKeys()
    var reader = Reader(of: self)
    while case let page = try reader.nextPage(), !page.isEmpty { try rewritten.add(page) }
    rewritten.changes = changes
    rewritten.changes?.removeAll()
    self = rewritten
  }

  /// Calls `body` with the edits that lead from `earlier` to these entries, in the order of their
  /// keys. A key that was written again counts, also with its old value: it may have been deleted
  /// in between.
  package func forEachEdit(since earlier: SpooledKeys, _ body: (MetadataChange.Edit) -> Void) throws
  {
    var (before, after) = (Reader(of: earlier), Reader(of: self))
    var (old, new) = (try before.next(), try after.next())
    while old != nil || new != nil {
      if let gone = old, new.map({ gone.key.lexicographicallyPrecedes($0.key) }) ?? true {
        body(MetadataChange.Edit(key: gone.key, value: nil))
        old = try before.next()
      } else if let entry = new {
        let former = old?.key == entry.key ? exchange(&old, with: try before.next()) : nil
        if former?.index != entry.index || former?.value != entry.value {
          body(MetadataChange.Edit(key: entry.key, value: entry.value))
        }
        new = try after.next()
      }
    }
  }
}

extension SpooledKeys {
  /// Gives the entries in the order of their keys.
  struct Reader {
    private let keys: SpooledKeys
    private var unreadPages: Range<Int>
    private var page = ArraySlice<MetadataEntry>()
    private var edits: OrderedTree<MetadataKey, ListingChanges.LastEdit>.Elements.SubSequence

    init(of keys: SpooledKeys) {
      self.keys = keys
      unreadPages = 0..<keys.places.count + keys.held.count
      edits = (keys.changes?.edits ?? OrderedTree()).elements[...]
    }

    mutating func next() throws -> MetadataEntry? {
      while true {
        while page.isEmpty, let number = unreadPages.popFirst() { page = try read(number)[...] }
        if let (key, edit) = edits.first,
          page.first.map({ key.bytes.lexicographicallyPrecedes($0.key) }) ?? true
        {
          edits.removeFirst()
          guard let value = edit.value else { continue }
          return MetadataEntry(
            database: key.database, key: key.bytes, value: value, index: edit.index,
            expiry: edit.expiry)
        }
        guard let entry = page.popFirst() else { return nil }
        if keys.changes?.leavesAlone(entry.key) ?? true { return entry }
      }
    }

    /// About 256 KiB of entries; none at the end.
    fileprivate mutating func nextPage() throws -> [MetadataEntry] {
      var entries: [MetadataEntry] = []
      var length = 0
      while length < 256 << 10, let entry = try next() {
        entries.append(entry)
        length += entry.key.count + entry.value.count + SpooledKeys.editOverhead
      }
      return entries
    }

    private func read(_ number: Int) throws -> [MetadataEntry] {
      let bytes = try keys.file?.bytes(in: keys.places[number]) ?? keys.held[number]
      return try WireReader.reading(bytes) { reader throws(WireError) in
        try MetadataQuery.decodeAnswer(MessageFields(reader)).entries
      }
    }
  }
}
