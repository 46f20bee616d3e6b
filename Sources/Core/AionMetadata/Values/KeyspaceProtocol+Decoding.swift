package import AionCatalog
package import AionModel

extension KeyspaceProtocol {
  /// Nil if it is skipped.
  func entry(key: [UInt8], value: [UInt8]) throws(ClusterError) -> Entry? {
    guard let own = try self.key(stored: key), let value = try self.value(value, at: key) else {
      return nil
    }
    return (own, value)
  }

  /// Nil if it is skipped.
  @inline(__always)
  func value(_ bytes: [UInt8], at key: [UInt8]) throws(ClusterError) -> Value? {
    if let number = StoredJSON.integer(bytes, as: Value.self) { return number }
    let stored = MetadataKey(database: _untyped.database, bytes: key)
    do throws(ClusterError) { return try StoredJSON.decode(bytes, at: stored) as Value } catch {
      try _untyped.skip(key, because: error)
      return nil
    }
  }

  /// A key with its values before and after a change; nil if it is skipped.
  package func change(
    of key: MetadataKey, from old: [UInt8]?, to new: [UInt8]?
  ) throws(ClusterError) -> (key: Key, old: Value?, new: Value?)? {
    guard let own = try self.key(stored: key.bytes) else { return nil }
    do throws(ClusterError) {
      return (own, try decoded(old, at: key), try decoded(new, at: key))
    } catch {
      try _untyped.skip(key.bytes, because: error)
      return nil
    }
  }

  /// Nil if it is skipped.
  func key(stored key: [UInt8]) throws(ClusterError) -> Key? {
    try self.key(stored: key, from: _untyped.prefix.utf8.count)
  }

  /// - Parameter start: The length of the prefix, which a loop looks up only once.
  @inline(__always)
  func key(stored key: [UInt8], from start: Int) throws(ClusterError) -> Key? {
    var own: Key?
    key.withUnsafeBufferPointer { own = _key(from: TextBytes(rebasing: $0.dropFirst(start))) }
    if let own { return own }
    let words = MetadataKey(database: _untyped.database, bytes: key).words
    let isText = String(validating: key.dropFirst(start), as: UTF8.self) != nil
    let flaw = isText ? "no \(Key.self) in its stored form" : "no UTF-8; read it as bytes"
    try _untyped.skip(key, because: Refusals.invalidValue("\(words) has a key that is \(flaw)"))
    return nil
  }

  func decoded(_ values: [[UInt8]?], at keys: [[UInt8]]) throws(ClusterError) -> [Value?] {
    let database = _untyped.database
    var decoded: [Value?] = []
    decoded.reserveCapacity(keys.count)
    for (key, bytes) in zip(keys, values) {
      decoded.append(try self.decoded(bytes, at: MetadataKey(database: database, bytes: key)))
    }
    return decoded
  }

  @inline(__always)
  func decoded(_ bytes: [UInt8]?, at key: MetadataKey) throws(ClusterError) -> Value? {
    guard let bytes else { return nil }
    return try StoredJSON.decode(bytes, at: key) as Value
  }
}
