import AionCatalog
import AionModel

/// The room and the load of each node of a `NodeTable`, by the node's number.
struct SpaceTable {
  enum Room {
    case free
    /// Only the copies under way take it. Their sizes may be guesses, so it pays to wait.
    case taken
    case lacking
  }

  private struct Entry {
    let disk: DiskSpace?
    /// For a node without a disk, the mean of the others.
    let capacity: Double
    /// An emptied disk is about to get its replicas back, so it counts with their sizes.
    let used: Double
    let isShedding: Bool
    var holding: Holding
  }

  let marks: SpaceMarks
  /// Whether the load of a node is its bytes divided by its capacity, or else its replicas.
  let isWeighted: Bool
  let isBalancing: Bool
  private let sizes: OrderedTree<ShardKey, ByteCount>
  private let guess: ByteCount
  /// Empty if nothing is known.
  private var entries: [Entry] = []
  /// Of any candidate, up to the two marks that limit copies.
  private var mostRoom = (fill: -Double.infinity, repair: -Double.infinity)

  init(_ space: ClusterSpace, on nodes: NodeTable) {
    marks = space.marks
    isWeighted = !space.sizes.isEmpty
    isBalancing = space.isBalancing
    sizes = space.sizes
    guess = space.guess
    guard !space.isEmpty else { return }
    let known = nodes.ids.compactMap { space.disks[$0].map { Double($0.capacity.bytes) } }
    let mean = known.isEmpty ? 0x1p40 : known.reduce(0, +) / Double(known.count)
    entries = nodes.ids.map { id in
      let disk = space.disks[id]
      let holding = space.holdings[id] ?? Holding()
      return Entry(
        disk: disk, capacity: disk.map { Double($0.capacity.bytes) } ?? mean,
        used: Double(max(disk?.used.bytes ?? 0, holding.bytes &- holding.incoming)),
        isShedding: disk?.percentUsed ?? 0 > marks.shed || space.sheddingNodes.contains(id),
        holding: holding)
    }
    for node in entries.indices where nodes.isCandidate(node) {
      mostRoom.fill = max(mostRoom.fill, bytes(below: marks.fill, on: node))
      mostRoom.repair = max(mostRoom.repair, bytes(below: marks.repair, on: node))
    }
  }

  var isEmpty: Bool { entries.isEmpty }

  func size(of shard: ShardKey) -> ByteCount? { isWeighted ? sizes[shard] : nil }

  /// Replaces the holdings of these nodes.
  func write(to space: inout ClusterSpace, on nodes: NodeTable) {
    for (id, entry) in zip(nodes.ids, entries) { space.holdings[id] = entry.holding }
  }

  mutating func gain(_ size: ByteCount?, on node: Int) {
    if !isEmpty { entries[node].holding.gain(size, or: guess) }
  }

  mutating func lose(_ size: ByteCount?, on node: Int) {
    if !isEmpty { entries[node].holding.lose(size, or: guess) }
  }
}

// MARK: - Room

extension SpaceTable {
  /// - Parameter isUrgent: Whether the shard lacks voters.
  func room(for size: ByteCount?, on node: Int, isUrgent: Bool) -> Room {
    guard !isEmpty else { return .free }
    let mark = isUrgent ? marks.repair : marks.fill
    let left = bytes(below: mark, on: node) - Double(size?.bytes ?? 0)
    let holding = entries[node].holding
    return left < 0 ? .lacking : left < Double(holding.incoming &+ holding.guessed) ? .taken : .free
  }

  func mayHaveRoom(for size: ByteCount?, isUrgent: Bool) -> Bool {
    isEmpty || Double(size?.bytes ?? 0) <= (isUrgent ? mostRoom.repair : mostRoom.fill)
  }

  /// Whether the disk is above the mark, and stays so once the copies that leave it are deleted.
  func isAbove(_ mark: Int, _ node: Int) -> Bool {
    guard !isEmpty, let disk = entries[node].disk else { return false }
    return Double(disk.used.bytes &- entries[node].holding.outgoing) * 100
      > entries[node].capacity * Double(mark)
  }

  func isShedding(_ node: Int) -> Bool { !isEmpty && entries[node].isShedding }

  /// As its node has reported it.
  func percentUsed(on node: Int) -> Int? { isEmpty ? nil : entries[node].disk?.percentUsed }

  private func bytes(below mark: Int, on node: Int) -> Double {
    let entry = entries[node]
    return entry.disk == nil ? .infinity : entry.capacity * Double(mark) / 100 - entry.used
  }
}

// MARK: - Load

extension SpaceTable {
  /// The share that a node has of the replicas when all are equally loaded is proportional to it.
  func capacity(of node: Int) -> Double { isWeighted ? entries[node].capacity : 1 }

  /// The part of its capacity that the node's replicas weigh. Only if `isWeighted`.
  func load(of node: Int, with replicas: Int) -> Double {
    (Double(replicas) * Double(Holding.leastWeight) + Double(entries[node].holding.surplus))
      / entries[node].capacity
  }

  /// The load that a replica of this size adds to the node. Only if `isWeighted`.
  func load(of size: ByteCount?, on node: Int) -> Double {
    Double(max(size?.bytes ?? 0, Holding.leastWeight)) / entries[node].capacity
  }

  /// The load as a number for a `NodeChooser`, below 2^28.
  func burden(of node: Int, with replicas: Int) -> Int {
    isWeighted ? Int(min(max(load(of: node, with: replicas), 0), 63) * 0x1p22) : replicas
  }
}
