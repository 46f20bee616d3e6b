// aion.v1.MetadataChange (Docs/schema/aion/v1/operation.proto)

package import AionCatalog
public import AionModel
package import AionWire

/// What one log entry has done to the metadata under a prefix.
public struct MetadataChange: Hashable, Sendable {
  /// A new value of a key, or its deletion.
  public struct Edit: Hashable, Sendable {
    /// The whole key, with the prefix.
    public var key: [UInt8]
    /// Nil if the key was deleted.
    public var value: [UInt8]?

    package init(key: [UInt8], value: [UInt8]?) {
      self.key = key
      self.value = value
    }

    fileprivate var size: Int { MemoryLayout<Edit>.stride + key.count + (value?.count ?? 0) }
  }

  /// The log index of the change, and so the new index of each key that it has written.
  public var index: LogIndex
  /// At least one, in the order in which they were made. They have taken effect together.
  public var edits: [Edit]

  /// About its memory.
  var size: ByteCount { ByteCount(edits.reduce(0) { $0 + $1.size }) }
}

extension MetadataChange {
  /// For a stream that reports its progress.
  package init(withoutEditsAt index: LogIndex) { self.init(index: index, edits: []) }

  package func encode(into writer: inout WireWriter) {
    writer.varint(1, index.rawValue)
    for edit in edits {
      writer.message(2) { fields in
        fields.bytes(1, edit.key)
        if let value = edit.value { fields.alwaysBytes(2, value) }
      }
    }
  }

  package init(_ message: MessageFields) throws(WireError) {
    self.init(index: LogIndex(try message.number(1)), edits: [])
    for reader in try message.messages(2) {
      let fields = MessageFields(reader)
      let value = try fields.has(2) ? try fields.bytes(2) : nil
      edits.append(Edit(key: try fields.bytes(1), value: value))
    }
  }
}

extension ChangeSource {
  /// The changes of the keys that begin with `prefix`, at `index` and after it.
  ///
  /// To keep a copy, list the prefix, and then follow from the listing's `index.next`. The drop
  /// of a database deletes its keys, and an undrop writes them again.
  public func metadataChanges(
    prefix: [UInt8], in database: DatabaseID = .cluster, from index: LogIndex
  ) -> MetadataChangeStream {
    MetadataChangeStream(start: cursor(of: .entries(prefix: prefix, database), at: index))
  }
}

/// The changes of the metadata under a prefix, in order. The stream waits for new ones.
///
/// It throws `ClusterError.compacted` if the next change is no longer kept: list the prefix again.
/// So it does if a drop, an undrop or the deletion of a prefix changes over a thousand entries or
/// 8 MiB. When the control plane closes, the stream throws `closed`.
///
/// A dropped database cannot be listed. In that case, take your copy as empty, and continue to
/// watch from the index in the `oldest` of the error.
public struct MetadataChangeStream: AsyncSequence, Sendable {
  public typealias Element = MetadataChange
  public typealias Failure = ClusterError

  let start: WatchCursor

  public func makeAsyncIterator() -> Iterator { Iterator(cursor: start) }

  /// Reads the stream from its start.
  public struct Iterator: AsyncIteratorProtocol, Sendable {
    fileprivate var cursor: WatchCursor
    fileprivate var page: ArraySlice<MetadataChange> = []

    public mutating func next() async throws(ClusterError) -> MetadataChange? {
      try await next(isolation: #isolation)
    }

    public mutating func next(
      isolation actor: isolated (any Actor)?
    ) async throws(ClusterError) -> MetadataChange? {
      while page.isEmpty { page = try await cursor.next().entries[...] }
      return page.popFirst()
    }
  }
}
