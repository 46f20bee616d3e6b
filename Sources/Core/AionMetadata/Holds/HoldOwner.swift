/// The value of a key that `whileHolding` has taken. Read or observe that key to learn its owner.
public struct HoldOwner: Codable, Hashable, Sendable {
  /// What the holder has called itself, such as its address.
  public let name: String
  /// Drawn anew by each call of `whileHolding`.
  package let token: String
  /// For how long a rival waits: the holder's TTL, and the time that its work may need to end.
  package let ttlMillis: UInt32
  /// Counts the attempts to take the hold, or its renewals. It makes each written value differ from
  /// the last, because a rival in another language may compare values and not indexes.
  package var renewal: UInt64?
  /// Set if the holder has the store embedded: `LocalStore.directoryMark`.
  package var directory: String?

  package init(name: String, token: String, ttlMillis: UInt32) {
    self.name = name
    self.token = token
    self.ttlMillis = ttlMillis
  }

  package var ttl: Duration { .milliseconds(ttlMillis) }

  /// Whether a stored value has the fields of a hold, and no others. A user's value may have them
  /// too, so look at the key's expiry first.
  package static func isStored(as value: [UInt8]) -> Bool {
    value.first == UInt8(ascii: "{")
      && StoredJSON.unknownFields(in: value, to: Self.self)?.isEmpty == true
  }
}
