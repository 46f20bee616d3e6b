import AionModel

/// The attribute `zone` of each node that has one.
struct ZoneMap: Sendable {
  static let attribute = "zone"

  private var numbers: [NodeID: Int] = [:]

  init(_ nodes: [NodeID], _ policy: ReplicaPlacementPolicy) {
    var known: [String: Int] = [:]
    for node in nodes {
      guard let zone = Self.zone(of: node, by: policy) else { continue }
      if known[zone] == nil { known[zone] = known.count }
      numbers[node] = known[zone]
    }
  }

  static func zone(of node: NodeID, by policy: ReplicaPlacementPolicy) -> String? {
    policy.value(of: attribute, on: node).flatMap { $0 == "unknown" ? nil : $0 }
  }

  func count(among nodes: [NodeID]) -> Int { Set(nodes.compactMap { numbers[$0] }).count }

  /// How many of the nodes are sure to outlive the loss of any one zone.
  func survivors(among nodes: some Sequence<NodeID>) -> Int {
    guard !numbers.isEmpty else { return 0 }
    let zones = nodes.compactMap { numbers[$0] }
    return zones.count - (zones.lazy.map { own in zones.count { $0 == own } }.max() ?? 0)
  }
}
