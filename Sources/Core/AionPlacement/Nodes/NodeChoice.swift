public import AionModel

/// The node that gets a replica. No live candidate was further apart from the other voters, and
/// none that was equally far apart had fewer replicas.
public struct NodeChoice: Hashable, Sendable, Codable, CustomStringConvertible {
  public let node: NodeID
  /// The number of its replicas before.
  public let replicas: Int
  public let spread: SpreadReach

  public var description: String {
    "\(node) (\(replicas) \(replicas == 1 ? "replica" : "replicas"), \(spread))"
  }
}

/// How far apart a replica is from the other voters of its shard, by the policy's spread
/// attributes.
public enum SpreadReach: Hashable, Sendable, Codable, CustomStringConvertible {
  /// The policy has no spread attributes.
  case unasked
  /// No other voter has the same value of any of these attributes.
  case apart(by: [String])
  /// The most important attribute whose value it shares with other voters, and their number.
  case sharing(String, others: Int)

  public var description: String {
    switch self {
    case .unasked: "no spread asked"
    case .apart(let attributes): "apart by \(attributes.joined(separator: ", "))"
    case .sharing(let attribute, let others):
      "\(attribute) shared with \(others == 1 ? "another voter" : "\(others) voters")"
    }
  }

  private enum SharingCodingKeys: String, CodingKey { case _0 = "attribute"; case others }
}

extension SpreadTable {
  func reach(_ conflicts: NodeChooser.Conflicts) -> SpreadReach {
    guard !attributes.isEmpty else { return .unasked }
    guard conflicts != 0 else { return .apart(by: attributes) }
    let level = conflicts.leadingZeroBitCount / 8
    let others = (conflicts >> NodeChooser.shift(of: level)) & 0xFF
    return .sharing(attributes[level], others: Int(others))
  }
}
