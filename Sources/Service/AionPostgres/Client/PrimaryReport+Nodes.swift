package import AionModel

// Relates a report to the nodes in the catalog.

extension PrimaryReport {
  /// Keeps only the standbys that have the name of a node.
  package func of(_ nodes: [NodeDescriptor]) -> PrimaryReport {
    let names = Set(nodes.map(\.id.name))
    var report = self
    report.standbys.removeAll { !names.contains($0.name) }
    return report
  }

  /// One standby for each name. A name repeats if a stream died silently or a standby was cloned;
  /// the standby with the greater lag then counts.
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

  /// Whether the primary holds the data of the shard's leader. A primary with the name of a node
  /// covers the shards which that node leads. Any other primary covers all shards.
  package func concerns(_ shard: ShardDescriptor, on nodes: [NodeDescriptor]) -> Bool {
    guard nodes.contains(where: { $0.id.name == name }) else { return true }
    return shard.leader?.node.name == name
  }
}
