package import AionCatalog
import AionModel

/// What the calls on keys take: a `Keyspace`, or a `TypedKeyspace`. Conform no type of your own.
public protocol KeyspaceProtocol<Key, Value>: Sendable {
  /// The keys of listed entries: a string for a `Keyspace`, and the parts for a `TypedKeyspace`.
  associatedtype Key: Sendable
  /// What a call takes as a key: any `KeyPart` for a `Keyspace`, and `Key` for a `TypedKeyspace`.
  associatedtype KeyArgument: Sendable
  /// The type of the values.
  associatedtype Value: Codable & Sendable

  /// Not for use outside this package.
  var _untyped: Keyspace<Value> { get }
  /// Not for use outside this package.
  func _stored(_ key: KeyArgument) -> _StoredKey
  /// Not for use outside this package.
  func _read(_ text: UnsafeBufferPointer<UInt8>, into key: UnsafeMutablePointer<Key>) -> Bool
}

/// Not for use outside this package.
public struct _StoredKey {
  let key: MetadataKey
}

extension KeyspaceProtocol {
  package func storedKey(_ key: KeyArgument) -> MetadataKey { _stored(key).key }

  /// A value, and its key without the prefix.
  public typealias Entry = (key: Key, value: Value)

  func storedKeys(_ keys: [KeyArgument]) throws(ClusterError) -> [[UInt8]] {
    try require(keys.count, atMost: Limits.commandsPerBatch, "keys of one get")
    let stored = keys.map { storedKey($0).bytes }
    let length = stored.reduce(0) { $0 + $1.count }
    try require(length, atMost: Limits.commandBatchLength.bytes, "bytes of the keys of one get")
    return stored
  }
}
