package import AionCatalog
public import AionModel

/// The entries of your metadata that have one prefix and one type of value.
///
///     let tenants = Keyspace<Tenant>("tenant/")
///     try await plane.put(Tenant(plan: "gold"), at: "acme", in: tenants)
///     let acme = try await plane.get("acme", from: tenants)
///
/// The key is stored as `tenant/acme`, and the value as JSON with sorted keys. A `Date` is written
/// in ISO 8601, and `Data` in base64. Keys are compared by their bytes in UTF-8.
public struct Keyspace<Value: Codable & Sendable>: Sendable {
  /// A value, and its key without the prefix.
  public typealias Entry = (key: String, value: Value)

  /// The beginning of every stored key.
  public let prefix: String
  /// The database with which the entries are dropped; `DatabaseID.cluster` for none.
  public let database: DatabaseID

  /// - Parameter prefix: End it with a separator. Otherwise `plan` also lists the keys of `planet`.
  public init(_ prefix: String, in database: DatabaseID = .cluster) {
    self.prefix = prefix
    self.database = database
  }

  /// The keyspace of the keys that begin with these parts. No part reaches into the keys of
  /// another, whatever characters it has.
  ///
  ///     let tables = Keyspace<Table>("table/")
  ///     try await plane.atomically { try $0.deleteAll(from: tables.within("sales")) }
  ///
  /// This keeps the keys of `tables.within("sales/eu")`.
  public func within(_ first: any KeyPart, _ others: any KeyPart...) -> Keyspace {
    let parts = ([first] + others).map { String.escaped($0) + String.partEnd }
    return Keyspace(prefix + parts.joined(), in: database)
  }

  var storedPrefix: MetadataKey { stored("") }

  package func stored(_ key: String) -> MetadataKey {
    MetadataKey(database: database, bytes: Array((prefix + key).utf8))
  }

  func entry(key: [UInt8], value: [UInt8]) throws(ClusterError) -> Entry {
    let stored = MetadataKey(database: database, bytes: key)
    guard let name = String(validating: key.dropFirst(prefix.utf8.count), as: UTF8.self) else {
      throw Refusals.invalidValue("\(stored.words) has a key that is no UTF-8; read it as bytes")
    }
    return (name, try StoredJSON.decode(value, at: stored))
  }
}
