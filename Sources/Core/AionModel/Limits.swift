/// The limits of the replicated state. All members must agree on them, so they are constants. The
/// limits of one process, such as queue lengths and segment sizes, are settings.
public struct Limits: Sendable {
  /// The length of a database's or role's name, as in PostgreSQL (`NAMEDATALEN` - 1).
  public static let nameLength = ByteCount(63)
  /// The length of a node's name.
  public static let nodeIDLength = ByteCount(255)
  /// The length of a node's RPC endpoint.
  public static let endpointLength = ByteCount(1_024)
  /// The length of the hash of a role's password.
  public static let passwordHashLength = ByteCount(1_024)
  /// Placements of one shard, learners included.
  public static let placementsPerShard = 64
  /// Shards of a table of ranges.
  public static let shardsPerTable = 16_384
  /// The length of the value at which a range starts.
  public static let splitPointLength = ByteCount(256)
  /// The length of a table's definition.
  public static let definitionLength = ByteCount(256 << 10)
  /// Attributes of a node, and elements of each list of a policy.
  public static let attributes = 32
  /// The length of a key of the engine's metadata.
  public static let metadataKeyLength = ByteCount(1_024)
  /// The length of a value of the engine's metadata.
  public static let metadataValueLength = ByteCount.mebibytes(1)
  /// How far the keys of holds may exceed the room, so that a sweeper can run in a full store.
  package static let holdReserve = ByteCount.kibibytes(256)
  /// The most sequences. None can be deleted.
  package static let sequences = 65_536
  /// The most numbers that one command reserves.
  package static let numbersPerBlock = 1 << 20
  /// All metadata of a cluster, until `setMetadataRoom` changes it: keys, values, and 128 bytes for
  /// each entry.
  public static let metadataLength = ByteCount.mebibytes(256)
  /// The most that `setMetadataRoom` allows.
  public static let largestMetadataRoom = ByteCount.gibibytes(2)
  /// Entries in all prefixes and ranges that the conditions of one batch check. Each member goes
  /// through them while other writes wait.
  package static let checkedEntries = 1 << 22
  /// Shards in the scope of one transaction.
  public static let shardsPerTransaction = 65_536
  /// Commands of one command batch.
  public static let commandsPerBatch = 65_536
  /// Sessions of clients. Opening another one closes the session that was unused for the longest
  /// time.
  public static let sessions = 16_384
  /// The same for each holder of the role `keys`, whose sessions are not counted among those.
  package static let sessionsPerOwner = 1_024
  /// Unanswered writes of one session, counted from the oldest one.
  public static let unansweredPerSession = 1_024
  /// The size of a session's stored outcomes that are not confirmed as answered. From this size on,
  /// further writes of the session are refused.
  public static let unansweredOutcomesLength = ByteCount.mebibytes(1)
  /// The length of an encoded command batch, which is the payload of a log entry.
  public static let commandBatchLength = ByteCount.mebibytes(8)
}
