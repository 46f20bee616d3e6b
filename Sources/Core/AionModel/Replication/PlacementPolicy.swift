/// Named rules for placing replicas, which the catalog stores. The policy of a table holds; else
/// that of its database; else that of the cluster; else the settings. Policies are not merged.
public struct PlacementPolicy: Hashable, Sendable, Codable {
  /// ASCII case is ignored.
  public var name: String
  /// The number of voters of a shard, the leader included.
  public var voters: Int
  /// A voter is placed only on a node that has all of these.
  public var requiredAttributes: [NodeAttributeConstraint]
  /// Attribute keys, the most important first. Where possible, the voters of a shard are on nodes
  /// with different values of them.
  public var spreadAttributes: [String]
  /// Leaders are preferably on nodes with the first of these, else with the second, and so on.
  public var leasePreferences: [NodeAttributeConstraint]

  public init(
    name: String, voters: Int = 3, requiredAttributes: [NodeAttributeConstraint] = [],
    spreadAttributes: [String] = [], leasePreferences: [NodeAttributeConstraint] = []
  ) {
    self.name = name
    self.voters = voters
    self.requiredAttributes = requiredAttributes
    self.spreadAttributes = spreadAttributes
    self.leasePreferences = leasePreferences
  }
}

/// The object to which a policy is attached.
@frozen
public enum PolicyTarget: Hashable, Sendable, Codable, CustomStringConvertible {
  case cluster
  case database(DatabaseID)
  case table(TableKey)

  public var description: String {
    switch self {
    case .cluster: "the cluster"
    case .database(let id): "database \(id)"
    case .table(let key): "table \(key)"
    }
  }

  private enum DatabaseCodingKeys: String, CodingKey { case _0 = "database" }
  private enum TableCodingKeys: String, CodingKey { case _0 = "table" }
}
