package import AionCatalog
import AionLeadership
package import AionModel

extension ShardSurvey {
  func observeSpace(of examined: inout ExaminedShard) {
    let key = examined.shard.key
    guard let since = watch.space.waiting[key] else { return }
    let size = watch.space.known.sizes[key].map { "its \($0)" } ?? "another replica"
    examined.add(
      ShardCondition(
        .noRoom, "it waits for room: no node can take \(size)", for: watch.lookedAt - since))
  }

  /// The full nodes whose disks do not show that replicas have left, in words.
  var unfreedSpace: [String] {
    let overdue = watch.space.credits.filter {
      state.isLive($0.key) && $0.value.isOverdue(at: watch.lookedAt)
    }
    return overdue.sorted { $0.key < $1.key }.map { node, credit in
      "\(node) has given replicas away, and has not freed their \(ByteCount(credit.bytes)); "
        + "make its engine compact, or look for other files on its disk"
    }
  }

  func addSpace(to health: inout ShardHealth) {
    let known = watch.space.known
    let disks = known.disks.filter { state.isLive($0.key) }.sorted { $0.key < $1.key }
    guard !disks.isEmpty else { return }
    func sum(_ part: (DiskSpace) -> ByteCount) -> ByteCount {
      disks.reduce(.zero) { min($0 + part($1.value), ByteCount(1 << 62)) }
    }
    var space = SpaceHealth(disks: DiskSpace(capacity: sum(\.capacity), free: sum(\.free)))
    let full = disks.filter { $0.value.percentUsed > known.marks.shed }
    space.fullNodes = full.count
    if !full.isEmpty {
      let named = full.prefix(5).map { "\($0.key) (\($0.value.percentUsed) %)" }
      health.warn(
        "disks above \(known.marks.shed) %: \(named.joined(separator: ", "))"
          + (full.count > 5 ? " and \(full.count - 5) more" : "")
          + "; maintenance moves replicas away where other nodes have room")
    }
    let largest = disks.filter { state.placementCount(on: $0.key) > 0 }.map { node, disk in
      (node: node, bytes: known.sizes.isEmpty ? disk.used.bytes : known.holdings[node]?.bytes ?? 0)
    }.max { $0.bytes < $1.bytes }
    if let largest { rehearseLoss(of: largest.node, with: largest.bytes, &space) }
    health.space = space
  }

  /// Places each of the node's voters as a repair would, the largest first.
  ///
  /// - Parameter bytes: Of all its replicas. Those without a size count with the mean.
  private func rehearseLoss(of node: NodeID, with bytes: Int, _ space: inout SpaceHealth) {
    space.largestNode = node.name
    let mean = ByteCount(bytes / max(state.placementCount(on: node), 1))
    let shards = elector.shards(on: node).compactMap { state.shard($0) }
    var observed = ClusterObservations()
    observed.space = watch.space(in: state)
    var options = watch.rules.options
    options.repair.repairMode = .directVoter
    let load = Dictionary(uniqueKeysWithValues: state.replicaCounts())
    for group in StoredRules(state).groups(of: shards, watch.rules.policy) {
      var pass = ReplicaPass(
        group, on: state.nodes(), load: load, options: options, observed: observed)
      let sizes = pass.table.shards.indices.map { (pass.size(of: $0) ?? mean, $0) }
      for (size, shard) in sizes.sorted(by: >) {
        switch pass.placeSpare(of: shard, size: size, without: node) {
        case .placed: break
        case .noRoom: space.shardsWithoutRoom += 1
        case .noNode: space.shardsWithoutNode += 1
        }
      }
      pass.space.write(to: &observed.space, on: pass.nodes)
    }
  }
}

extension ReplicaPass {
  fileprivate enum Spare { case placed, noRoom, noNode }

  /// A repair may narrow the spread where there is no other room, so the spread is left out.
  fileprivate mutating func placeSpare(
    of shard: Int, size: ByteCount, without lost: NodeID
  ) -> Spare {
    let others = table[shard].filter { nodes.ids[$0.node] != lost }
    let voters = table[shard].count(where: \.isVoting)
    guard others.count(where: { $0.isVoting && nodes.isLive[$0.node] }) >= quorum(of: voters) else {
      return .noNode
    }
    guard others.count < factor else { return .placed }
    for replica in table[shard] { chooser.withdraw(replica.node) }
    defer { for replica in table[shard] { offer(replica.node) } }
    guard chooser.choose() != nil else { return .noNode }
    guard let node = chooseWithRoom(for: size, isUrgent: true)?.node else { return .noRoom }
    space.gain(size, on: node)
    offer(node)
    return .placed
  }
}

extension ClusterWatch {
  package func spaceReport(in state: ClusterSnapshot) -> SpaceReport {
    var report = SpaceReport()
    report.disks = space.known.disks
    if !space.known.sizes.isEmpty {
      for node in report.disks.keys { report.nodes[node] = size(on: node) }
    }
    for (table, _) in space.tables.elements { report.tables[table] = size(of: table, in: state) }
    return report
  }

  /// For each node, the number of its shards that wait for room.
  package func shardsWithoutRoom(in state: ClusterSnapshot) -> [NodeID: Int] {
    var counts: [NodeID: Int] = [:]
    for key in space.waiting.keys {
      for placement in state.shard(key)?.placements ?? [] {
        counts[placement.node, default: 0] += 1
      }
    }
    return counts
  }

  /// They get no replica of any kind; ascending.
  package var nodesAboveRepairMark: [NodeID] {
    space.known.disks.filter { $0.value.percentUsed > marks.repair }.keys.sorted()
  }

  package func disk(of node: NodeID) -> DiskSpace? { space.known.disks[node] }
  package var marks: SpaceMarks { space.known.marks }
  package func size(of shard: ShardKey) -> ByteCount? { space.known.sizes[shard] }

  /// Nil until all its shards have sizes.
  package func size(of table: TableKey, in state: ClusterSnapshot) -> ByteCount? {
    space.tables[table].flatMap { $0.shards == state.run(of: table).count ? $0.bytes : nil }
  }

  /// Nil if no shard has a size.
  package func size(on node: NodeID) -> ByteCount? {
    space.known.sizes.isEmpty ? nil : ByteCount(space.known.holdings[node]?.bytes ?? 0)
  }
}
