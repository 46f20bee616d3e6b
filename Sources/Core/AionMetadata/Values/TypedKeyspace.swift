import AionCatalog
public import AionModel

/// A keyspace whose keys have a type: one `KeyPart`, or a tuple of up to four.
///
///     let links = Keyspace<Link>("link/").keyed(by: Int.self, String.self)
///     try await plane.put(link, at: (directory, "R&D"), in: links)
///     for (name, link) in try await plane.list(links.within(directory), limit: 100) { … }
///
/// Each key has one stored form. A listed key that has another, because some program wrote it by
/// hand, is an invalid entry: no `get` would find it.
///
/// For example, the escaped form of `R&D` is `R,26D`. A listing that meets `R&D` throws
/// `Refusals.invalidValue` and names the key, unless the keyspace is `skippingInvalid`.
public struct TypedKeyspace<Key: Sendable, Value: Codable & Sendable>: KeyspaceProtocol {
  /// Not for use outside this package.
  public private(set) var _untyped: Keyspace<Value>
  private let coder: KeyCoder

  /// - Parameter coder: For exactly the types of `Key`.
  fileprivate init(_ untyped: Keyspace<Value>, _ coder: KeyCoder) {
    _untyped = untyped
    self.coder = coder
  }

  /// Not for use outside this package.
  public func _stored(_ key: Key) -> _StoredKey {
    let bytes = withUnsafePointer(to: key) { coder.bytes(of: $0, after: _untyped.prefix) }
    return _StoredKey(key: MetadataKey(database: _untyped.database, bytes: bytes))
  }

  /// Not for use outside this package.
  public func _read(_ text: UnsafeBufferPointer<UInt8>, into key: UnsafeMutablePointer<Key>) -> Bool
  {
    coder.read(text, into: key)
  }

  /// The keys with this first part. Each is then named by its second part.
  public func within<A: KeyPart, B: KeyPart>(_ first: A) -> TypedKeyspace<B, Value>
  where Key == (A, B) {
    _untyped.within(first).keyed(by: B.self)
  }

  /// The keys with this first part. Each is then named by its other two parts.
  public func within<A: KeyPart, B: KeyPart, C: KeyPart>(_ first: A) -> TypedKeyspace<(B, C), Value>
  where Key == (A, B, C) {
    _untyped.within(first).keyed(by: B.self, C.self)
  }

  /// The keys with this first part. Each is then named by its other three parts.
  public func within<A: KeyPart, B: KeyPart, C: KeyPart, D: KeyPart>(
    _ first: A
  ) -> TypedKeyspace<(B, C, D), Value> where Key == (A, B, C, D) {
    _untyped.within(first).keyed(by: B.self, C.self, D.self)
  }

  /// As `Keyspace.dropping`.
  public func dropping(_ fields: String...) -> Self {
    var narrower = self
    narrower._untyped.droppedFields += fields
    return narrower
  }

  /// As `Keyspace.skippingInvalid`. It also skips the keys that are not of this type.
  public func skippingInvalid(
    orNewer: Bool = false,
    _ report: @escaping @Sendable (_ key: String, _ error: ClusterError) -> Void
  ) -> Self {
    var lenient = self
    lenient._untyped = _untyped.skippingInvalid(orNewer: orNewer, report)
    return lenient
  }
}

extension Keyspace {
  /// The same entries, with keys of this type. A key is stored as its `keyText`; after `within`,
  /// as a last part.
  public func keyed<A: KeyPart>(by _: A.Type) -> TypedKeyspace<A, Value> {
    TypedKeyspace(self, isWithinParts ? KeyCoder(parts: A.self) : KeyCoder(whole: A.self))
  }

  /// The same entries, with keys of two parts. A key is stored as by `String(keyParts:)`.
  public func keyed<A: KeyPart, B: KeyPart>(
    by _: A.Type, _: B.Type
  ) -> TypedKeyspace<(A, B), Value> {
    TypedKeyspace(self, KeyCoder(parts: A.self, B.self))
  }

  /// The same with three parts.
  public func keyed<A: KeyPart, B: KeyPart, C: KeyPart>(
    by _: A.Type, _: B.Type, _: C.Type
  ) -> TypedKeyspace<(A, B, C), Value> {
    TypedKeyspace(self, KeyCoder(parts: A.self, B.self, C.self))
  }

  /// The same with four parts.
  public func keyed<A: KeyPart, B: KeyPart, C: KeyPart, D: KeyPart>(
    by _: A.Type, _: B.Type, _: C.Type, _: D.Type
  ) -> TypedKeyspace<(A, B, C, D), Value> {
    TypedKeyspace(self, KeyCoder(parts: A.self, B.self, C.self, D.self))
  }
}
