/// Finds the node that shares the fewest spread values with the placed replicas, and of these nodes
/// the least loaded one, in about O(log N).
///
/// The candidates are the leaves of a binary tree. Nodes with the same value of the first attribute
/// form a subtree, which has a subtree for each value of the second one, and so on. Each subtree
/// has its lowest load, so a search skips subtrees that cannot have the best node.
struct NodeChooser {
  /// The number of replicas that share each attribute's value, in eight bits for each attribute.
  /// The most important attribute has the highest bits.
  typealias Conflicts = UInt64

  struct Choice: Equatable {
    var node: Int
    var conflicts: Conflicts
  }

  /// A leaf has `second == -1` and its node's number in `first`.
  struct Branch {
    var least: UInt64
    var first: Int32
    var second: Int32
    var parent: Int32
    /// The spread value that all nodes of the subtree share; -1 if there is none.
    var slot: Int32
    var shift: UInt64
  }

  static let absent = UInt64.max

  let spread: SpreadTable
  var branches: [Branch] = []
  /// By node: its leaf; -1 if the node is no candidate.
  var leaves: [Int32]
  /// By slot: the number of replicas of the current shard with this value.
  private var taken: [UInt8]

  /// - Parameter candidates: Ascending.
  init(_ candidates: [Int], of nodeCount: Int, spread: SpreadTable) {
    self.spread = spread
    leaves = Array(repeating: -1, count: nodeCount)
    taken = Array(repeating: 0, count: spread.slotCount)
    for slot in spread.doubted { taken[slot] = 1 }
    build(candidates)
  }

  /// Counts the node's spread values as used by a replica of the current shard.
  mutating func occupy(_ node: Int) {
    for level in spread.attributes.indices { taken[spread.slot(of: node, at: level)] &+= 1 }
  }

  mutating func vacate(_ node: Int) {
    for level in spread.attributes.indices { taken[spread.slot(of: node, at: level)] &-= 1 }
  }

  /// Makes the node available, with its number of replicas. Has no effect if the node is no
  /// candidate.
  mutating func offer(_ node: Int, load: Int) {
    write(Self.key(of: node, load: load), at: leaves[node])
  }

  mutating func withdraw(_ node: Int) { write(Self.absent, at: leaves[node]) }

  /// The lowest load of the available nodes; nil if there is none.
  var leastLoad: Int? {
    guard let root = branches.last, root.least != Self.absent else { return nil }
    return Int(root.least >> 32)
  }

  /// The best available node; nil if there is none.
  func choose() -> Choice? {
    guard let root = branches.last, root.least != Self.absent else { return nil }
    var found = Found(conflicts: .max, least: .max, node: -1)
    branches.withUnsafeBufferPointer { branches in
      taken.withUnsafeBufferPointer { taken in
        Self.search(branches, taken, at: branches.count - 1, sharing: 0, into: &found)
      }
    }
    return Choice(node: found.node, conflicts: found.conflicts)
  }

  /// Of a replica that is on the node already. A missing label is no reason to leave.
  func conflicts(of node: Int) -> Conflicts {
    spread.attributes.indices.reduce(0) { conflicts, level in
      let slot = spread.slot(of: node, at: level)
      let others = taken[slot] &- (spread.doubted.contains(slot) ? 1 : 0)
      return conflicts + UInt64(others) << Self.shift(of: level)
    }
  }

  private struct Found {
    var conflicts: Conflicts
    var least: UInt64
    var node: Int
  }

  private static func search(
    _ branches: UnsafeBufferPointer<Branch>, _ taken: UnsafeBufferPointer<UInt8>, at index: Int,
    sharing inherited: Conflicts, into found: inout Found
  ) {
    let branch = branches[index]
    var conflicts = inherited
    if branch.slot >= 0 { conflicts += UInt64(taken[Int(branch.slot)]) << branch.shift }
    guard branch.least != absent, (conflicts, branch.least) < (found.conflicts, found.least) else {
      return
    }
    guard branch.second >= 0 else {
      found = Found(conflicts: conflicts, least: branch.least, node: Int(branch.first))
      return
    }
    let (first, second) = (Int(branch.first), Int(branch.second))
    let firstLeads = branches[first].least <= branches[second].least
    search(branches, taken, at: firstLeads ? first : second, sharing: conflicts, into: &found)
    search(branches, taken, at: firstLeads ? second : first, sharing: conflicts, into: &found)
  }

  private mutating func write(_ least: UInt64, at leaf: Int32) {
    guard leaf >= 0 else { return }
    branches[Int(leaf)].least = least
    var index = branches[Int(leaf)].parent
    while index >= 0 {
      let branch = branches[Int(index)]
      let least = min(branches[Int(branch.first)].least, branches[Int(branch.second)].least)
      guard least != branch.least else { return }
      branches[Int(index)].least = least
      index = branch.parent
    }
  }

  static func shift(of level: Int) -> UInt64 { UInt64(56 - 8 * level) }

  /// Orders nodes by load. Nodes with equal loads have another order at each load, so a node shares
  /// its shards with many others. If it fails, its work goes to many nodes.
  static func key(of node: Int, load: Int) -> UInt64 {
    var mixed = UInt64(truncatingIfNeeded: node) &* 0x9E37_79B9_7F4A_7C15
    mixed ^= UInt64(truncatingIfNeeded: load) &* 0xBF58_476D_1CE4_E5B9
    mixed = (mixed ^ (mixed >> 29)) &* 0x94D0_49BB_1331_11EB
    return UInt64(UInt32(clamping: load)) << 32 | (mixed >> 32)
  }
}
