public import AionModel

/// Why this voter was chosen as the leader.
public enum LeaderChoice: Hashable, Sendable, Codable, CustomStringConvertible {
  /// It satisfies the most important lease preference that any candidate satisfies. `leaders` is
  /// the number of shards that it led before.
  case preferred(NodeAttributeConstraint, leaders: Int)
  /// No candidate led fewer shards; the number is that before the choice.
  case fewestLeaders(Int)

  public var description: String {
    switch self {
    case .preferred(let constraint, let leaders): "preferred for \(constraint), led \(leaders)"
    case .fewestLeaders(let leaders): "led the fewest, \(leaders)"
    }
  }

  private enum PreferredCodingKeys: String, CodingKey { case _0 = "attribute"; case leaders }
  private enum FewestLeadersCodingKeys: String, CodingKey { case _0 = "count" }
}

/// The reported positions that a change of leaders rests on.
struct LeaderEvidence: Hashable, Sendable, Codable {
  /// The position of the new leader.
  var position: ApplyPosition?
  /// How the old leader has fallen back, if it is replaced for that.
  var fall: String?

  /// The state of an old leader that is failed over.
  var failure: String { fall.map { "may have lost data (\($0))" } ?? "is down" }

  var suffix: String {
    position.map { "; no ready voter is beyond its position \($0.rawValue)" } ?? ""
  }
}

extension NodeTable {
  /// Whether this is a live follower that may become the leader. No process may run under the name
  /// of an unregistered node, so such a node leads only if no registered voter is live.
  func mayLead(_ replica: Replica, among replicas: ArraySlice<Replica>) -> Bool {
    guard replica.role == .follower, isLive[replica.node] else { return false }
    return isRegistered(replica.node)
      || !replicas.contains { $0.isVoting && isRegistered($0.node) && isLive[$0.node] }
  }

  /// The live voter that should lead. Draining, unstable and unregistered nodes come last. Of the
  /// others, the lease preference decides, then the lowest number of leaders.
  func bestLeader(among replicas: some Sequence<Replica>, leaders: [Int]) -> Int? {
    var best: (rank: Int, load: UInt64, node: Int)?
    for replica in replicas where replica.isVoting && isLive[replica.node] {
      let node = replica.node
      let rank = leaderRank(of: node)
      let load = NodeChooser.key(of: node, load: leaders[node])
      if let best, (best.rank, best.load, best.node) <= (rank, load, node) { continue }
      best = (rank, load, node)
    }
    return best?.node
  }

  /// The node's fitness to lead; lower is better.
  func leaderRank(of node: Int) -> Int {
    let ranks = policy.leasePreferences.count + 1
    return leaseRank[node] + (isRegistered(node) && !isUnstable(node) ? 0 : ranks)
      + (isDraining[node] ? 2 * ranks : 0)
  }

  func leaderChoice(of node: Int, leaders: Int) -> LeaderChoice {
    let preferences = policy.leasePreferences
    let rank = leaseRank[node]
    return rank < preferences.count
      ? .preferred(preferences[rank], leaders: leaders) : .fewestLeaders(leaders)
  }
}
