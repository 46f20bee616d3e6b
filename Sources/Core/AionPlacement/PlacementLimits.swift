import AionModel

/// Limits of the planners; the configuration refuses higher values.
public enum PlacementLimits {
  /// Spread attributes that count; a policy's later ones are ignored.
  public static let spreadAttributes = 8
  /// Voters and learners of one shard.
  public static let placementsPerShard = Limits.placementsPerShard
  /// Shards that a new table can have by default.
  public static let shardsPerNewTable = 65_536
}
