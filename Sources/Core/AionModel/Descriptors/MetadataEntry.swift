/// A key and a value that the engine keeps in the catalog.
public struct MetadataEntry: Hashable, Sendable, Codable {
  /// The database with which the entry is dropped; `DatabaseID.cluster` for none.
  public var database: DatabaseID
  public var key: [UInt8]
  public var value: [UInt8]
  /// The log index of its last change.
  public var index: LogIndex
  /// Nil if the key stays until it is deleted.
  public var expiry: KeyExpiry?

  package init(
    database: DatabaseID, key: [UInt8], value: [UInt8], index: LogIndex, expiry: KeyExpiry? = nil
  ) {
    self.expiry = expiry
    self.database = database
    self.key = key
    self.value = value
    self.index = index
  }
}

/// Consecutive entries with one prefix, in the order of their keys.
public struct MetadataPage: Hashable, Sendable, Codable {
  public var entries: [MetadataEntry]
  /// The value of `after:` for the next page; nil on the last one. From a control plane it is no
  /// key: it also names the state that the listing shows.
  public var next: [UInt8]?
  /// The log index of the state that the listing shows.
  public var index: LogIndex
  /// For the next page. It is not shown to callers, who get it as a part of `next`.
  package var mark: ListingMark? = nil

  private enum CodingKeys: String, CodingKey { case entries, next, index }

  package init(entries: [MetadataEntry], next: [UInt8]?, index: LogIndex) {
    self.entries = entries
    self.next = next
    self.index = index
  }
}
