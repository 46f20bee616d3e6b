// aion.v1.Expiry (Docs/schema/aion/v1/catalog.proto) and ExpiryRecord (snapshot.proto)

package import AionModel
package import AionText
package import AionWire

/// The expiry of one key. It is a record of its own, so that other keys need no memory for it, and
/// a renewal touches neither the key's value nor its watchers. It stays while its key is hidden in
/// a dropped database.
package struct ExpiryRecord: StateRecord {
  package let key: MetadataKey
  package let expiry: KeyExpiry
  /// The entry that has set or last renewed it. The leader's deletion names this index, so it does
  /// nothing to a key that was written or renewed after the leader had looked.
  package var since: LogIndex
}

extension ExpiryRecord: UnwatchedRecord {
  package static let kind = RecordKind(
    name: "expiry", plural: "expiries", field: 26, level: .expiresKeys, moves: nil,
    shown: .compared)
  package static var tree: WritableKeyPath<ClusterSnapshot, ExpiryTree> { \.expiries }
  package static var parent: RecordParent<Self> { .cluster }

  package func encode(into writer: inout WireWriter) {
    key.encode(into: &writer)
    writer.message(3) { expiry.encode(into: &$0) }
    writer.varint(4, since.rawValue)
  }

  package init(from reader: inout WireReader, names: inout NodeNames) throws(WireError) {
    let message = try MessageFields(consuming: &reader)
    self.init(
      key: try MetadataKey(message), expiry: try KeyExpiry(message.required(3)),
      since: LogIndex(try message.number(4)))
    guard (try? expiry.checkForLog()) != nil else { throw reader.missing(3) }
    // No command stores a longer key, and a leaf could not hold every one.
    guard key.bytes.count <= Limits.metadataKeyLength.bytes else { throw reader.missing(2) }
  }

  package var title: String { "expiry of \(key.words)" }
  package var words: String { "\(key.words) \(expiry), since index \(since)" }

  package var properties: JSONFields {
    [
      "database": .identity(key.database), "key": .text(key.bytes.escaped),
      "expiry": expiry.json, "since": .identity(since),
    ]
  }

  package static func finishDecoding(_ snapshot: inout ClusterSnapshot) throws(WireError) {
    for (key, _) in snapshot.expiries.elements
    where !snapshot.metadataRecords.contains(key) && !snapshot.hiddenKeys.contains(key) {
      throw WireError(.valueOutOfRange(field: kind.field), at: 0)
    }
  }
}

extension KeyExpiry {
  package var json: JSONValue {
    .object(
      [
        deadline.map { JSONValue.Member("deadline", .text($0.description)) },
        ttlMillis.map { JSONValue.Member("ttlMillis", .number($0)) },
        needsRenewal ? JSONValue.Member("needsRenewal", .flag(true)) : nil,
      ].compactMap(\.self))
  }

  func encode(into writer: inout WireWriter) {
    if let ttlMillis { writer.alwaysSint(1, ttlMillis) }
    if let deadline { writer.alwaysSint(2, deadline.nanosecondsSince1970) }
    writer.bool(3, needsRenewal)
    writer.bool(4, isHold)
  }

  init(_ message: MessageFields) throws(WireError) {
    self.init(
      ttlMillis: try message.signed(1),
      deadline: try message.signed(2).map(WallTime.init(nanosecondsSince1970:)),
      needsRenewal: try message.number(3) != 0)
    isHold = try message.number(4) != 0
  }

  init?(field: UInt32, of message: MessageFields) throws(WireError) {
    guard let nested = try message.message(field) else { return nil }
    try self.init(nested)
  }

  /// - Throws: `Refusals.invalidArgument`.
  package func checkTTL() throws(ClusterError) {
    guard let ttlMillis, !(1...Self.longestMillis).contains(ttlMillis) else { return }
    throw Refusals.invalidArgument("a TTL is from 1 ms to 100 years, not \(ttlMillis) ms")
  }

  /// The state machine has no clock, so the leader must have filled in a deadline.
  func checkForLog() throws(ClusterError) {
    try checkTTL()
    guard needsRenewal ? ttlMillis != nil && deadline == nil : deadline != nil && !isHold else {
      throw Refusals.invalidArgument("an expiry has either a deadline, or a TTL for its renewals")
    }
  }

  private static var longestMillis: Int64 { 100 * 365 * 86_400_000 }
}

extension ClusterSnapshot {
  /// Nil for a key that stays, or does not exist.
  package func expiry(of key: MetadataKey) -> KeyExpiry? { expiries.expiry(of: key) }
}

extension ExpiryTree {
  @inline(__always)
  func expiry(of key: MetadataKey) -> KeyExpiry? { isEmpty ? nil : find(key) { $0.expiry(at: $1) } }
}

extension ClusterState {
  @inline(__always)
  mutating func endExpiry(of key: MetadataKey) {
    if !snapshot.expiries.isEmpty { remove(ExpiryRecord.self, forKey: key) }
  }
}
