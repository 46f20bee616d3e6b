/// A new table.
public struct CreateTableRequest: Hashable, Sendable, Codable {
  public var name: String
  public var database: DatabaseID
  public var schema: String
  /// The engine's own id for the table; nil: the catalog gives out one. `TableRouting.modulo` needs
  /// the id of the shards that exist.
  public var id: RelationID?
  public var routing: TableRouting
  /// The number of shards, which divide the values of eight bytes evenly. nil: as `splitPoints`
  /// says; without those, one shard for `TableRouting.key`, and the default of the settings for a
  /// hash.
  public var shardCount: Int?
  /// The starts of all ranges but the first, ascending.
  public var splitPoints: [[UInt8]]
  /// The name of a stored policy; nil: that of the database, or of the cluster.
  public var policy: String?
  /// nil: that of the hosts on which the shards are placed; recorded on nodes without a host.
  public var leadership: LeadershipKind?
  /// Bytes that belong to the engine.
  public var definition: [UInt8]
  /// Whether a table of this name is no error. It stays as it is then, and its key is returned.
  public var ifNotExists: Bool

  public init(
    name: String, database: DatabaseID, schema: String = TableDescriptor.defaultSchema,
    id: RelationID? = nil, routing: TableRouting = .hash, shardCount: Int? = nil,
    splitPoints: [[UInt8]] = [], policy: String? = nil, leadership: LeadershipKind? = nil,
    definition: [UInt8] = [], ifNotExists: Bool = false
  ) {
    self.name = name
    self.database = database
    self.schema = schema
    self.id = id
    self.routing = routing
    self.shardCount = shardCount
    self.splitPoints = splitPoints
    self.policy = policy
    self.leadership = leadership
    self.definition = definition
    self.ifNotExists = ifNotExists
  }

  /// The number of shards that the request itself determines.
  package var statedShardCount: Int? {
    shardCount ?? (splitPoints.isEmpty && routing != .key ? nil : splitPoints.count + 1)
  }
}
