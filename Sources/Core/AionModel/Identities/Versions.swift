/// The log index of the last change to *what exists*: databases, roles, tables and shards.
@frozen
public struct CatalogVersion: Identity {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }

  @inlinable
  public init(_ index: LogIndex) { self.init(rawValue: index.rawValue) }

  public static let zero = CatalogVersion(0)

  public var index: LogIndex { LogIndex(rawValue) }
}

/// The log index of the last change to *where it runs*: nodes, their liveness, placements and
/// leaders. A placement's epoch is a fencing token.
@frozen
public struct PlacementEpoch: Identity {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }

  @inlinable
  public init(_ index: LogIndex) { self.init(rawValue: index.rawValue) }

  public static let zero = PlacementEpoch(0)

  public var index: LogIndex { LogIndex(rawValue) }
}

/// The log index at which a read snapshot was allocated or a commit decided.
@frozen
public struct SnapshotTimestamp: Identity {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }

  @inlinable
  public init(_ index: LogIndex) { self.init(rawValue: index.rawValue) }

  public var index: LogIndex { LogIndex(rawValue) }
}
