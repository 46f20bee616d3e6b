package import AionWire

/// A record of the state: an element of one of the repeated fields of `aion.v1.SnapshotFile`.
package protocol StateRecord: Sendable {
  /// The field's number in `aion.v1.SnapshotFile`.
  static var field: UInt32 { get }
  /// Writes the fields of the message. Equal records give equal bytes.
  func encode(into writer: inout WireWriter)
}

extension StateRecord {
  /// Writes tag, length and message, as in a snapshot. The digest hashes the same bytes.
  package func encodeField(into writer: inout WireWriter) {
    writer.message(Self.field) { encode(into: &$0) }
  }

  /// - Parameter scratch: A buffer, which is reused to save allocations.
  func hash(using scratch: inout WireWriter) -> RecordHash {
    scratch.removeAll()
    encodeField(into: &scratch)
    return scratch.withUnsafeBytes { RecordHash(of: $0) }
  }
}

extension StateRecord where Self: Equatable {
  /// Whether the two records have the same encoding.
  ///
  /// This is not the same as `==`. Swift regards some strings with different bytes as equal, by a
  /// table that depends on the version of Unicode, and members must agree.
  package func hasSameBytes(as other: Self) -> Bool {
    guard self == other else { return false }
    var own = WireWriter()
    encode(into: &own)
    var others = WireWriter()
    other.encode(into: &others)
    return own.take() == others.take()
  }
}

/// The fields of `aion.v1.SnapshotFile`, in the order in which they are written.
package enum SnapshotField {
  package static let counters: UInt32 = 1
  package static let database: UInt32 = 2
  package static let role: UInt32 = 3
  package static let node: UInt32 = 4
  package static let shard: UInt32 = 5
  package static let txn: UInt32 = 6
  package static let session: UInt32 = 7
  package static let sessionReply: UInt32 = 8
  /// The origin of a backup. It is the first field of the file, and not part of the state.
  package static let origin: UInt32 = 9
}
