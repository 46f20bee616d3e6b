/// Identifies a logical database, like `pg_database.oid` in PostgreSQL.
@frozen
public struct DatabaseID: Identity {
  public var rawValue: UInt32

  @inlinable
  public init(rawValue: UInt32) { self.rawValue = rawValue }

  /// The cluster itself, for operations that belong to no database.
  public static let cluster = DatabaseID(0)
  /// The first database of a new cluster. It can be neither renamed nor dropped.
  public static let `default` = DatabaseID(1)

  /// Whether this is `cluster`.
  public var isCluster: Bool { self == .cluster }
  /// Whether this is `default`.
  public var isDefault: Bool { self == .default }
}

/// Identifies a tablespace, with PostgreSQL's numbers (`pg_tablespace.oid`).
@frozen
public struct TablespaceID: Identity {
  public var rawValue: UInt32

  @inlinable
  public init(rawValue: UInt32) { self.rawValue = rawValue }

  /// `pg_default`, the tablespace of ordinary databases.
  public static let pgDefault = TablespaceID(1663)
  /// `pg_global`, the tablespace of tables that all databases share.
  public static let pgGlobal = TablespaceID(1664)
}

/// Identifies a table inside its database.
@frozen
public struct RelationID: Identity {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// Identifies a shard inside its table; prints as `shard-7`. The full identity is a `ShardKey`.
@frozen
public struct ShardID: Identity {
  public var rawValue: UInt32

  @inlinable
  public init(rawValue: UInt32) { self.rawValue = rawValue }

  public var description: String { "shard-\(rawValue)" }
}

/// Identifies a distributed query.
@frozen
public struct QueryID: Identity {
  public var rawValue: UInt128

  @inlinable
  public init(rawValue: UInt128) { self.rawValue = rawValue }
}

/// Identifies a fragment inside its query.
@frozen
public struct FragmentID: Identity {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// Identifies a distributed transaction. Never reused.
@frozen
public struct TxnID: Identity {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }
}
