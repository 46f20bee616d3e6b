import AionCatalog
package import AionModel

/// The entries that the updates of a `MetadataFollower` have led to. It is copied in O(1).
package struct MetadataCopy: Sendable {
  private let database: DatabaseID
  package private(set) var entries = MetadataFollower.Entries()

  package init(in database: DatabaseID) { self.database = database }

  package mutating func apply(_ update: MetadataFollower.Update) {
    entries.apply(update, in: database)
  }

  /// In the order of their keys. A key that was written again counts, also with its old value: it
  /// may have been deleted in between. Unless a listing lies between the two copies, the time for
  /// this follows the number of edits.
  package func edits(since earlier: MetadataCopy) -> [MetadataChange.Edit] {
    var edits: [MetadataChange.Edit] = []
    entries.compare(with: earlier.entries) { key, old, new in
      if old != new { edits.append(MetadataChange.Edit(key: key.bytes, value: new?.value)) }
    }
    return edits
  }
}
