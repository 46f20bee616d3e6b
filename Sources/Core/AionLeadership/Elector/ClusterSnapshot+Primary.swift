package import AionCatalog
package import AionModel

extension ClusterSnapshot {
  /// The steps by which reported shards without hosts follow a server that is the primary of them
  /// all. Such an engine has no voters of its own, so it takes those that are wished for.
  package func steps(followingPrimary primary: NodeID, term: UInt64) -> [Command] {
    tables().filter { $0.leadership == .reported }.flatMap { run(of: $0.key).map(\.key) }
      .compactMap { key in
        guard let shard = hostedShard(key), shard.replica(on: primary) != nil,
          shard.present.allSatisfy({ host(of: $0.node) == nil })
        else { return nil }
        var wanted = shard.shard.placements
        if case .placements(let wished)? = shard.record.goal { wanted = wished }
        let voters = Set(wanted.filter(\.role.isVoting).map(\.node) + [primary]).sorted()
        let isSameLeader = term == shard.record.term && primary == shard.leader.node
        guard term > shard.record.term || isSameLeader && voters != shard.voters.map(\.node) else {
          return nil
        }
        let step = ShardStep.Action.elected(primary, voters: voters, term: term)
        return .advanceShard(ShardStep(step, of: key, at: shard.record.revision))
      }
  }
}
