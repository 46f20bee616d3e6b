public import AionModel
public import AionPlane
import AionText

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// A type whose values can be indexed: a string, a number, a `Bool`, a `Date` or a `UUID`. Conform
/// no type of your own. An enum or a struct with such a raw value needs no conformance.
public protocol FieldValue: Encodable, Sendable {}

extension String: FieldValue {}
extension Bool: FieldValue {}
extension Int: FieldValue {}
extension Int8: FieldValue {}
extension Int16: FieldValue {}
extension Int32: FieldValue {}
extension Int64: FieldValue {}
extension UInt: FieldValue {}
extension UInt8: FieldValue {}
extension UInt16: FieldValue {}
extension UInt32: FieldValue {}
extension UInt64: FieldValue {}
extension Double: FieldValue {}
extension Float: FieldValue {}
extension Date: FieldValue {}
extension UUID: FieldValue {}

/// A top-level field of a stored value, for an index.
///
///     Field("runAt", \.runAt)
///
/// The string is its name in the JSON, and the key path gives its type. A value without an optional
/// field is not in the index. The store refuses a value that lacks any other field of an index.
public struct Field<Value, Part: Encodable & Sendable>: Sendable {
  let definition: IndexDefinition.Field

  private init(_ name: String, stored type: any FieldValue.Type, isOptional: Bool) {
    let kind: IndexDefinition.Field.Kind =
      type == Date.self ? .date : type == UUID.self ? .uuid : .plain
    definition = IndexDefinition.Field(name: Array(name.utf8), kind: kind, isOptional: isOptional)
  }

  /// A required field.
  public init(_ name: String, _: KeyPath<Value, Part>) where Part: FieldValue {
    self.init(name, stored: Part.self, isOptional: false)
  }

  /// An optional field.
  public init(_ name: String, _: KeyPath<Value, Part?>) where Part: FieldValue {
    self.init(name, stored: Part.self, isOptional: true)
  }

  /// A required field that is stored as its raw value, and sorts as that does.
  public init(_ name: String, _: KeyPath<Value, Part>)
  where Part: RawRepresentable, Part.RawValue: FieldValue {
    self.init(name, stored: Part.RawValue.self, isOptional: false)
  }

  /// An optional field that is stored as its raw value.
  public init(_ name: String, _: KeyPath<Value, Part?>)
  where Part: RawRepresentable, Part.RawValue: FieldValue {
    self.init(name, stored: Part.RawValue.self, isOptional: true)
  }
}

/// The entries of a keyspace in the order of some fields of their values, and then of their keys.
///
///     let timers = jobs.index(Field("state", \.state), Field("runAt", \.runAt))
///     try await store.createIndex(timers)
///     let due = try await store.list(timers.within(.scheduled), before: Date())
///
/// The store updates the index for every writer of the keys. `Next` is the type of the first
/// field that `within` has not fixed, and `Later` stands for the fields after that.
public struct FieldIndex<Space: KeyspaceProtocol, Next: Encodable & Sendable, Later>: Sendable {
  let keyspace: Space
  fileprivate let fields: [IndexDefinition.Field]
  fileprivate let isUnique: Bool
  /// The values of the first fields.
  fileprivate var fixed: [any Encodable & Sendable] = []

  /// The rows whose next field has this value. Bounds then apply to the field after it.
  public func within<Second, Third, each Rest>(
    _ value: Next
  ) -> FieldIndex<Space, Second, (Third, repeat each Rest)>
  where Later == (Second, Third, repeat each Rest) {
    .init(keyspace: keyspace, fields: fields, isUnique: isUnique, fixed: fixed + [value])
  }

  func definition() throws(ClusterError) -> IndexDefinition {
    let prefix = try keyspace._untyped.storedPrefix()
    guard prefix.database.isCluster else {
      throw Refusals.invalidArgument("the keys of a database cannot have an index")
    }
    return IndexDefinition(prefix: prefix.bytes, fields: fields, isUnique: isUnique)
  }

  func range(from lower: Next?, before upper: Next?) throws(ClusterError) -> IndexRange {
    let index = try definition()
    func json(_ value: any Encodable) throws(ClusterError) -> [UInt8] {
      try StoredJSON.encode(value, at: index.prefix)
    }
    return try index.entries(
      equalTo: Array(fixed.map(json).joined(separator: ",".utf8)), from: lower.map(json),
      before: upper.map(json))
  }
}

/// A key and its value, as an index has listed them. Pass the last row of a page as `after`.
public struct IndexRow<Key: Sendable, Value: Sendable>: Sendable {
  /// The key, without the prefix of its keyspace.
  public let key: Key
  /// The whole value.
  public let value: Value
  /// A value may not encode to the same fields again, so a position comes from the stored bytes.
  let stored: MetadataEntry
}

extension KeyspaceProtocol {
  /// An index on one to four fields. It must be built with `createIndex` before it is read.
  public func index<First, each Rest>(
    _ first: Field<Value, First>, _ rest: repeat Field<Value, each Rest>
  ) -> FieldIndex<Self, First, (repeat each Rest, Never, Void)> {
    var fields = [first.definition]
    for field in repeat each rest { fields.append(field.definition) }
    return FieldIndex(keyspace: self, fields: fields, isUnique: false)
  }

  /// As `index`, and a write that would give two keys the same fields throws `Refusals.duplicate`.
  public func uniqueIndex<First, each Rest>(
    _ first: Field<Value, First>, _ rest: repeat Field<Value, each Rest>
  ) -> FieldIndex<Self, First, (repeat each Rest, Never, Void)> {
    FieldIndex(keyspace: self, fields: index(first, repeat each rest).fields, isUnique: true)
  }
}

extension CommandProposer {
  /// Builds an index beside other writers, and returns once it is built. Call it at every start: it
  /// writes nothing if the index is built, and goes on with one that is unfinished.
  ///
  /// - Throws: `Refusals.notIndexable` and `Refusals.duplicate`, which name the stored keys to fix;
  ///   `Refusals.invalidArgument` for a field that the type of the values does not have;
  ///   `Refusals.overLimit`; as `propose`.
  public func createIndex<Space, Next, Later>(
    _ index: FieldIndex<Space, Next, Later>
  ) async throws(ClusterError) {
    let definition = try index.definition()
    if let keys = CodingKeysProbe.keys(of: Space.Value.self) {
      let names = definition.fields.map { String(decoding: $0.name, as: UTF8.self) }
      for name in names where keys.init(stringValue: name) == nil {
        throw Refusals.invalidArgument(
          "\(Space.Value.self) has no field \"\(name.shown)\"; give Field the name that it has "
            + "in the JSON")
      }
    }
    try await build(definition)
  }

  /// Removes an index, and leaves its keys. Programs that still read it then fail.
  ///
  /// - Returns: Whether it existed.
  @discardableResult
  public func dropIndex<Space, Next, Later>(
    _ index: FieldIndex<Space, Next, Later>
  ) async throws(ClusterError) -> Bool {
    try await drop(index.definition())
  }

  /// - Parameter progress: Gets the number of keys that are indexed, and of all, between two steps.
  nonisolated(nonsending) package func build(
    _ index: IndexDefinition, progress: ((_ done: Int, _ total: Int) -> Void)? = nil
  ) async throws(ClusterError) {
    try index.check()
    guard try await record(of: index)?.isBuilt != true else { return }
    let keys = MetadataRange(under: index.prefix)
    while try await propose(.buildIndex(index)).hasChanges {
      guard let progress, let record = try await record(of: index), !record.isBuilt else {
        continue
      }
      let done = try await source.count(in: keys.from(record.builtFrom))
      progress(done, done + (try await source.count(in: keys.before(record.builtFrom))))
    }
  }

  /// Without the index, it writes nothing, and so raises no feature level.
  package func drop(_ index: IndexDefinition) async throws(ClusterError) -> Bool {
    guard try await record(of: index) != nil else { return false }
    return try await propose(.dropIndex(index)).hasChanges
  }

  private func record(of index: IndexDefinition) async throws(ClusterError) -> IndexRecord? {
    try await refuseInTransactionOfCluster("a change of an index")
    return try await ask(IndexesQuery(under: index.prefix.bytes)).first { $0.definition == index }
  }
}

/// Learns the coding keys of a type, by letting it begin to decode.
private struct CodingKeysProbe: Decoder {
  private struct Found: Error { let keys: (any CodingKey.Type)? }

  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  /// Nil if it does not decode by keys.
  static func keys(of type: any Decodable.Type) -> (any CodingKey.Type)? {
    do { _ = try type.init(from: Self()) } catch { return (error as? Found)?.keys }
    return nil
  }

  func container<Key>(keyedBy keys: Key.Type) throws -> KeyedDecodingContainer<Key> {
    throw Found(keys: keys)
  }
  func unkeyedContainer() throws -> any UnkeyedDecodingContainer { throw Found(keys: nil) }
  func singleValueContainer() throws -> any SingleValueDecodingContainer { throw Found(keys: nil) }
}
