/// The value of each spread attribute on each node, as a number ("slot") that is unique over all
/// attributes.
///
/// Nodes without an attribute share one value of it, since they may be at the same place.
struct SpreadTable {
  /// At most `PlacementLimits.spreadAttributes` of them, the most important first.
  let attributes: [String]
  private(set) var slotCount = 0
  /// Node-major: the slot of node `n` for attribute `a` is at `n * attributes.count + a`.
  private var slots: [Int32] = []
  private var known: [[String?: Int32]]
  /// The slots of nodes that lack an attribute which most nodes have. Such a node is new, and may
  /// be anywhere, so a replica gains no spread by going there.
  private(set) var doubted: [Int] = []

  init(attributes: [String]) {
    self.attributes = Array(attributes.prefix(PlacementLimits.spreadAttributes))
    known = Array(repeating: [:], count: self.attributes.count)
  }

  mutating func append(valueOf: (String) -> String?) {
    for (level, attribute) in attributes.enumerated() {
      let value = valueOf(attribute)
      if let slot = known[level][value] {
        slots.append(slot)
      } else {
        known[level][value] = Int32(slotCount)
        slots.append(Int32(slotCount))
        slotCount += 1
      }
    }
  }

  mutating func doubtUnlabelled(among count: Int) {
    doubted = attributes.indices.compactMap { level in
      guard let unknown = known[level][nil].map({ Int($0) }) else { return nil }
      return (0..<count).count { slot(of: $0, at: level) == unknown } * 2 < count ? unknown : nil
    }
  }

  /// The first attribute that the node lacks, and most others have.
  func doubtedAttribute(of node: Int) -> String? {
    attributes.indices.first { doubted.contains(slot(of: node, at: $0)) }.map { attributes[$0] }
  }

  @inline(__always)
  func slot(of node: Int, at level: Int) -> Int { Int(slots[node * attributes.count + level]) }
}
