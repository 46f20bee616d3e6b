/// A logical database, modelled on PostgreSQL's `pg_database`.
public struct DatabaseDescriptor: Hashable, Sendable, Codable {
  /// Never given to another database, even after this one was dropped.
  public var id: DatabaseID
  /// Unique in the cluster, ignoring ASCII case.
  public var name: String
  /// The name of the role that owns the database. It need not exist.
  public var owner: String
  /// `pg_encoding_to_char(encoding)`: `UTF8`, `LATIN1`, …
  public var encoding: String
  /// `datcollate`
  public var collate: String
  /// `datctype`
  public var ctype: String
  /// nil: the cluster's default.
  public var tablespace: TablespaceID?
  /// The limit on concurrent connections; nil: no limit.
  public var connectionLimit: UInt32?
  /// Whether every role that creates databases may copy this one (`datistemplate`).
  public var isTemplate: Bool
  /// Whether clients can connect to the database (`datallowconn`).
  public var allowsConnections: Bool
  /// The time of creation, by the proposer's clock.
  public var createdAt: WallTime

  public init(
    id: DatabaseID, name: String, owner: String, encoding: String = Self.defaultEncoding,
    collate: String = Self.defaultLocale, ctype: String = Self.defaultLocale,
    tablespace: TablespaceID? = nil, connectionLimit: UInt32? = nil, isTemplate: Bool = false,
    allowsConnections: Bool = true, createdAt: WallTime = .epoch
  ) {
    self.id = id
    self.name = name
    self.owner = owner
    self.encoding = encoding
    self.collate = collate
    self.ctype = ctype
    self.tablespace = tablespace
    self.connectionLimit = connectionLimit
    self.isTemplate = isTemplate
    self.allowsConnections = allowsConnections
    self.createdAt = createdAt
  }

  /// The encoding of databases that are created without one.
  public static let defaultEncoding = "UTF8"
  /// The `datcollate` and `datctype` of databases that are created without them.
  public static let defaultLocale = "C"

  /// The first database of a new cluster: id 1, name `default`, in the default tablespace. Its time
  /// of creation is 1970, so that every member creates the same one.
  public static func defaultBootstrap(owner: String) -> DatabaseDescriptor {
    DatabaseDescriptor(id: .default, name: "default", owner: owner, tablespace: .pgDefault)
  }
}

/// The properties of a database to create (`CREATE DATABASE`). They mean the same as in
/// `DatabaseDescriptor`.
public struct CreateDatabaseRequest: Hashable, Sendable, Codable {
  public var name: String
  public var owner: String
  public var encoding: String
  public var collate: String
  public var ctype: String
  public var tablespace: TablespaceID?
  public var connectionLimit: UInt32?
  public var isTemplate: Bool
  public var allowsConnections: Bool
  /// The name of an existing database. The engine copies its contents.
  public var template: String?

  public init(
    name: String, owner: String, encoding: String = DatabaseDescriptor.defaultEncoding,
    collate: String = DatabaseDescriptor.defaultLocale,
    ctype: String = DatabaseDescriptor.defaultLocale, tablespace: TablespaceID? = nil,
    connectionLimit: UInt32? = nil, isTemplate: Bool = false, allowsConnections: Bool = true,
    template: String? = nil
  ) {
    self.name = name
    self.owner = owner
    self.encoding = encoding
    self.collate = collate
    self.ctype = ctype
    self.tablespace = tablespace
    self.connectionLimit = connectionLimit
    self.isTemplate = isTemplate
    self.allowsConnections = allowsConnections
    self.template = template
  }
}
