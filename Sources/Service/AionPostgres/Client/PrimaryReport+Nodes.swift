package import AionModel

// What a report says of the nodes of the control plane.

extension PrimaryReport {
  /// The same without the standbys that are called like no node.
  package func of(_ nodes: [NodeDescriptor]) -> PrimaryReport {
    let names = Set(nodes.map(\.id.name))
    var report = self
    report.standbys.removeAll { !names.contains($0.name) }
    return report
  }

  /// One standby for each name. Of two, of which one ended without a word or belongs to a copy, the
  /// one that is further behind.
  package func slowestStandbys(within limit: ByteCount) -> [PrimaryReport.Standby] {
    func rank(_ standby: Standby) -> (Int, UInt64) {
      (isCaughtUp(standby, within: limit) ? 0 : 1, lag(of: standby) ?? .max)
    }
    let slowest = Dictionary(standbys.map { ($0.name, $0) }) { one, other in
      rank(one) < rank(other) ? other : one
    }
    return slowest.values.sorted { $0.name < $1.name }
  }

  /// The nodes whose standby is caught up.
  package func caughtUpNodes(within limit: ByteCount) -> Set<NodeID> {
    let caughtUp = slowestStandbys(within: limit).filter { isCaughtUp($0, within: limit) }
    return Set(caughtUp.compactMap { try? NodeID($0.name) })
  }

  /// Whether the primary has the data of the shard's leader. One that is called like a node speaks
  /// for the shards which that node leads, any other one for all.
  package func concerns(_ shard: ShardDescriptor, on nodes: [NodeDescriptor]) -> Bool {
    guard nodes.contains(where: { $0.id.name == name }) else { return true }
    return shard.leader?.node.name == name
  }
}
