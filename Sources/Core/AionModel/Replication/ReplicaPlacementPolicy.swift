/// `key=value`: an attribute that a node must have, or is preferred for.
public struct NodeAttributeConstraint: Hashable, Comparable, Sendable, Codable,
  CustomStringConvertible
{
  public var key: String
  public var value: String

  public init(key: String, value: String) {
    self.key = key
    self.value = value
  }

  public static func < (left: Self, right: Self) -> Bool {
    (left.key, left.value) < (right.key, right.value)
  }

  public var description: String { "\(key)=\(value)" }
}

/// The rules for placing replicas.
public struct ReplicaPlacementPolicy: Hashable, Sendable, Codable {
  /// The number of voters of a shard, the leader included.
  public var replicationFactor: Int
  /// The attributes of each node, such as `region`, `zone` and `disk`.
  public var nodeAttributes: [NodeID: [NodeAttributeConstraint]]
  /// A voter is placed only on a node that has all of these.
  public var requiredAttributes: [NodeAttributeConstraint]
  /// Leaders are preferably on nodes with the first of these, else with the second, and so on.
  public var leasePreferences: [NodeAttributeConstraint]
  /// Attribute keys, the most important first. Where possible, the voters of a shard are on nodes
  /// with different values of them.
  public var spreadAttributes: [String]

  public init(
    replicationFactor: Int = 3, nodeAttributes: [NodeID: [NodeAttributeConstraint]] = [:],
    requiredAttributes: [NodeAttributeConstraint] = [],
    leasePreferences: [NodeAttributeConstraint] = [], spreadAttributes: [String] = []
  ) {
    self.replicationFactor = replicationFactor
    self.nodeAttributes = nodeAttributes
    self.requiredAttributes = requiredAttributes
    self.leasePreferences = leasePreferences
    self.spreadAttributes = spreadAttributes
  }

  /// The value of `key` on `node`, or nil.
  public func value(of key: String, on node: NodeID) -> String? {
    nodeAttributes[node]?.first { $0.key == key }?.value
  }

  /// Whether `node` has the attribute with that value.
  public func satisfies(_ constraint: NodeAttributeConstraint, on node: NodeID) -> Bool {
    nodeAttributes[node]?.contains(constraint) ?? false
  }
}
