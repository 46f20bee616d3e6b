package import AionCatalog
public import AionModel
import AionText

/// The entries of your metadata that have one prefix and one type of value.
///
///     let tenants = Keyspace<Tenant>("tenant/")
///     try await plane.put(Tenant(plan: "gold"), at: "acme", in: tenants)
///     let acme = try await plane.get("acme", from: tenants)
///
/// The key is stored as `tenant/acme`, and the value as JSON with sorted keys. A `Date` is written
/// in ISO 8601, and `Data` in base64. Keys are compared by their bytes in UTF-8. `keyed(by:)` gives
/// them a type.
public struct Keyspace<Value: Codable & Sendable>: KeyspaceProtocol {
  /// The beginning of every stored key.
  public let prefix: String
  /// The database that the entries belong to. They are dropped and restored with it.
  /// `DatabaseID.cluster` means that they belong to no database.
  public let database: DatabaseID
  /// The function of `skippingInvalid`. If it is nil, an entry that does not decode ends its
  /// listing with an error.
  private var reportInvalid: (@Sendable (String, ClusterError) -> Void)?
  private var skipsNewer = false
  var droppedFields: [String] = []
  /// Whether `within` has fixed first parts, so that a typed key is a further part.
  private(set) var isWithinParts = false
  /// Whether its range may end in the middle of a word.
  private var isSearch = false

  /// - Parameter prefix: End it with a separator, as in `plan/`. If it ends in a letter or a digit,
  ///   the calls on a range throw, because `plan` would also list and delete the keys of `planet`.
  public init(_ prefix: String, in database: DatabaseID = .cluster) {
    self.prefix = prefix
    self.database = database
  }

  /// The keys that begin with any text, such as a search for `user/an`. Calls on its range are
  /// allowed however the text ends.
  public init(startingWith text: String, in database: DatabaseID = .cluster) {
    self.init(text, in: database)
    isSearch = true
  }

  /// The keyspace of the keys that begin with these parts. A part matches only as a whole, whatever
  /// characters it has.
  ///
  ///     let tables = Keyspace<Table>("table/")
  ///     try await plane.atomically { try $0.deleteAll(from: tables.within("sales")) }
  ///
  /// This does not delete the keys of `tables.within("sales/eu")`, because that is another part.
  ///
  /// Use it in place of `keyed(by:)` if the keys differ in the number or the types of their parts:
  ///
  ///     try await store.put(7, at: 42, in: versions.within("sales/eu", "orders"))
  ///     for key in try await store.keys(versions.within("sales/eu")) {
  ///       if let (table, number) = key.keyParts(String.self, Int.self) { … }
  ///     }
  ///
  /// `within` escapes its parts, but a string that you pass as `at:` is stored as it is. Pass
  /// `String(keyParts: name)` in its place, to get the form that a typed keyspace has. Otherwise a
  /// name with `,/` in it would be read as two parts.
  public func within(_ first: any KeyPart, _ others: any KeyPart...) -> Keyspace {
    let start = [UInt8](prefix: prefix, parts: [first.keyText] + others.map(\.keyText))
    var narrowed = Keyspace(String(decoding: start, as: UTF8.self) + String.partEnd, in: database)
    narrowed.reportInvalid = reportInvalid
    narrowed.skipsNewer = skipsNewer
    narrowed.droppedFields = droppedFields
    narrowed.isWithinParts = true
    return narrowed
  }

  /// The same keyspace, whose puts may erase these fields although `Value` does not know them. This
  /// is how a field is removed.
  ///
  ///     let tenants = Keyspace<Tenant>("tenant/").dropping("fax", "address.county")
  ///
  /// - Parameter fields: The paths of the fields: their names in the JSON, joined by dots, as
  ///   `Refusals.unknownField` shows them. An array needs no index, so `items.note` is the `note`
  ///   of every element. `*` stands for any one name, such as a key of a dictionary.
  public func dropping(_ fields: String...) -> Keyspace {
    var narrower = self
    narrower.droppedFields += fields
    return narrower
  }

  /// The same keyspace, whose listings, picks and observers go past an entry that does not decode.
  ///
  ///     let readable = tenants.skippingInvalid { key, error in log(error) }
  ///
  /// They leave such an entry out, and it does not count towards a limit. `get` still throws.
  ///
  /// - Parameters:
  ///   - orNewer: Also skip a value with a field that `Value` does not know. A transaction could
  ///     not put such a value back, so a worker of a queue leaves it for a newer program.
  ///   - report: Gets the key without the prefix, and the reason, each time that the entry is met.
  public func skippingInvalid(
    orNewer: Bool = false,
    _ report: @escaping @Sendable (_ key: String, _ error: ClusterError) -> Void
  ) -> Keyspace {
    var lenient = self
    lenient.reportInvalid = report
    lenient.skipsNewer = orNewer
    return lenient
  }

  /// Throws for a value that this keyspace skips as newer.
  @inline(__always)
  func requireKnownFields(
    of json: @autoclosure () -> [UInt8], at key: @autoclosure () -> MetadataKey
  ) throws(ClusterError) {
    guard skipsNewer, let unknown = StoredJSON.unknownFields(in: json(), to: Value.self) else {
      return
    }
    let kept = unknown.filter { path in !droppedFields.contains { path.isInside($0) } }
    guard let field = kept.map({ $0.joined(separator: ".") }).min() else { return }
    throw Refusals.invalidValue(
      "\(key().words) has the field \(field.shown), which \(Value.self) does not know")
  }

  /// A listing that skips invalid entries may look beyond its limit.
  var overdueRule: OverdueRule { reportInvalid == nil ? .withinLimit : .wholeRange }

  /// For a call on a range.
  func storedPrefix() throws(ClusterError) -> MetadataKey {
    guard !isSearch, let last = prefix.last, last.isLetter || last.isNumber else {
      return stored("")
    }
    throw Refusals.invalidArgument(
      "the prefix \"\(prefix.shown)\" ends in a letter or digit, so its range also has the keys "
        + "of \"\(prefix.shown)s/\"; end it with a separator, or write Keyspace(startingWith:)")
  }

  package func stored(_ key: String) -> MetadataKey {
    MetadataKey(database: database, bytes: [UInt8](prefix: prefix, whole: key))
  }

  /// Throws the error, unless this keyspace skips invalid entries.
  func skip(_ key: [UInt8], because error: ClusterError) throws(ClusterError) {
    guard let reportInvalid else { throw error }
    reportInvalid(String(decoding: key.dropFirst(prefix.utf8.count), as: UTF8.self), error)
  }

  /// Not for use outside this package.
  public var _untyped: Keyspace { self }
  /// Not for use outside this package.
  public func _stored(_ key: any KeyPart) -> _StoredKey { _StoredKey(key: stored(key.keyText)) }
  /// Not for use outside this package.
  public func _read(
    _ text: UnsafeBufferPointer<UInt8>, into key: UnsafeMutablePointer<String>
  ) -> Bool {
    UnsafeMutableRawPointer(key).initialize(ifAny: String(validatingKey: text))
  }
}
