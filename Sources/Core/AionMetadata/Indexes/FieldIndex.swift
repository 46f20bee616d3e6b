public import AionModel
import AionPlane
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
  let declared: DeclaredField

  private init(
    _ name: String, _ path: AnyKeyPath, stored type: any FieldValue.Type, isOptional: Bool
  ) {
    let kind: IndexDefinition.Field.Kind =
      type == Date.self ? .date : type == UUID.self ? .uuid : .plain
    declared = DeclaredField(
      definition: .init(name: Array(name.utf8), kind: kind, isOptional: isOptional), path: path,
      type: Part.self)
  }

  /// A required field.
  public init(_ name: String, _ path: KeyPath<Value, Part>) where Part: FieldValue {
    self.init(name, path, stored: Part.self, isOptional: false)
  }

  /// An optional field.
  public init(_ name: String, _ path: KeyPath<Value, Part?>) where Part: FieldValue {
    self.init(name, path, stored: Part.self, isOptional: true)
  }

  /// A required field that is stored as its raw value, and sorts as that does.
  public init(_ name: String, _ path: KeyPath<Value, Part>)
  where Part: RawRepresentable, Part.RawValue: FieldValue {
    self.init(name, path, stored: Part.RawValue.self, isOptional: false)
  }

  /// An optional field that is stored as its raw value.
  public init(_ name: String, _ path: KeyPath<Value, Part?>)
  where Part: RawRepresentable, Part.RawValue: FieldValue {
    self.init(name, path, stored: Part.RawValue.self, isOptional: true)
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
  let fields: [DeclaredField]
  fileprivate let isUnique: Bool
  /// The values of the first fields.
  fileprivate(set) var fixed: [any Encodable & Sendable] = []
  fileprivate(set) var skipsMissing = false

  /// The rows whose next field has this value. Bounds then apply to the field after it.
  public func within<Second, Third, each Rest>(
    _ value: Next
  ) -> FieldIndex<Space, Second, (Third, repeat each Rest)>
  where Later == (Second, Third, repeat each Rest) {
    .init(
      keyspace: keyspace, fields: fields, isUnique: isUnique, fixed: fixed + [value],
      skipsMissing: skipsMissing)
  }

  /// The same rows, for a caller that wants only the values which have all fields.
  ///
  /// A value without an optional field has no row. So a read fails if it neither fixes nor bounds
  /// such a field, unless that is the first field, or you call this.
  public func skippingMissingFields() -> Self {
    var sparse = self
    sparse.skipsMissing = true
    return sparse
  }

  func definition() throws(ClusterError) -> IndexDefinition {
    let prefix = try keyspace._untyped.storedPrefix()
    guard prefix.database.isCluster else {
      throw Refusals.invalidArgument("the keys of a database cannot have an index")
    }
    return definition(under: prefix)
  }

  fileprivate func definition(under prefix: MetadataKey) -> IndexDefinition {
    IndexDefinition(prefix: prefix.bytes, fields: fields.map(\.definition), isUnique: isUnique)
  }
}

extension Refusals {
  /// A pattern for `duplicate` in one index, for values that have several unique fields.
  ///
  ///     guard case Refusals.duplicate(in: byEmail) = error else { throw error }
  public static func duplicate<Space, Next, Later>(
    in index: FieldIndex<Space, Next, Later>
  ) -> NamedRefusal<String> {
    // The text is stored in sessions, so it never changes.
    let words = index.definition(under: index.keyspace._untyped.stored("")).words
    return NamedRefusal(duplicate.sqlState, ending: " in the \(words)") { $0 }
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
  let index: IndexDefinition

  /// Its place in the index, as text that needs no escapes in a URL. Pass it as `afterPosition`.
  public var position: String { index.position(of: stored)?.hexadecimal ?? "" }
}

extension KeyspaceProtocol {
  /// An index on one to four fields. It must be built with `createIndex` before it is read.
  public func index<First, each Rest>(
    _ first: Field<Value, First>, _ rest: repeat Field<Value, each Rest>
  ) -> FieldIndex<Self, First, (repeat each Rest, Never, Void)> {
    var fields = [first.declared]
    for field in repeat each rest { fields.append(field.declared) }
    return FieldIndex(keyspace: self, fields: fields, isUnique: false)
  }

  /// As `index`, and a write that would give two keys the same fields throws `Refusals.duplicate`.
  public func uniqueIndex<First, each Rest>(
    _ first: Field<Value, First>, _ rest: repeat Field<Value, each Rest>
  ) -> FieldIndex<Self, First, (repeat each Rest, Never, Void)> {
    FieldIndex(keyspace: self, fields: index(first, repeat each rest).fields, isUnique: true)
  }
}
