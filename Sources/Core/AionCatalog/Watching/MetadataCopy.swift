package import AionModel

/// The entries that the updates of a `MetadataFollower` have led to. It is copied in O(1).
package struct MetadataCopy: Sendable {
  private let database: DatabaseID
  package private(set) var entries = OrderedTree<MetadataKey, [UInt8]>()

  package init(in database: DatabaseID) { self.database = database }

  package mutating func apply(_ update: MetadataFollower.Update) {
    switch update {
    case .all(let listed): entries = listed
    case .edits(let edits):
      for edit in edits { entries[MetadataKey(database: database, bytes: edit.key)] = edit.value }
    }
  }

  /// In the order of their keys. Unless a listing lies between the two, the time for it follows the
  /// number of edits.
  package func edits(since earlier: MetadataCopy) -> [MetadataChange.Edit] {
    var edits: [MetadataChange.Edit] = []
    entries.compare(with: earlier.entries) { key, old, new in
      if old != new { edits.append(MetadataChange.Edit(key: key.bytes, value: new)) }
    }
    return edits
  }
}
