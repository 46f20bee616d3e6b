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
  func value(_ json: [UInt8], at key: [UInt8]) throws(ClusterError) -> Value? {
    do throws(ClusterError) {
      let stored = MetadataKey(database: _untyped.database, bytes: key)
      try _untyped.requireKnownFields(of: json, at: stored)
      return try decoded(json, at: stored)
    } catch {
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
      if let new { try _untyped.requireKnownFields(of: new, at: key) }
      return (own, try decoded(old, at: key), try decoded(new, at: key))
    } catch {
      try _untyped.skip(key.bytes, because: error)
      return nil
    }
  }

  /// Nil if it is skipped.
  func key(stored key: [UInt8]) throws(ClusterError) -> Key? {
    let start = _untyped.prefix.utf8.count
    let own = key.withUnsafeBufferPointer { self.key(in: TextBytes(rebasing: $0.dropFirst(start))) }
    if own == nil { try skipInvalidKey(key) }
    return own
  }

  /// Nil unless the text, which is without the prefix, is a key in its stored form.
  package func key(in text: UnsafeBufferPointer<UInt8>) -> Key? {
    withUnsafeTemporaryAllocation(of: Key.self, capacity: 1) { memory in
      guard let key = memory.baseAddress, _read(text, into: key) else { return nil }
      return key.move()
    }
  }

  /// Throws, unless this keyspace skips invalid entries.
  @inline(never)
  func skipInvalidKey(_ key: [UInt8]) throws(ClusterError) {
    let words = MetadataKey(database: _untyped.database, bytes: key).words
    let isText = String(validating: key.dropFirst(_untyped.prefix.utf8.count), as: UTF8.self) != nil
    let flaw = isText ? "no \(Key.self) in its stored form" : "no UTF-8; read it as bytes"
    try _untyped.skip(key, because: Refusals.invalidValue("\(words) has a key that is \(flaw)"))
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
