/// Numbers of replicas by role, for instance on one node.
public struct ReplicaCounts: Hashable, Sendable, Codable {
  public var leaders = 0
  public var followers = 0
  public var learners = 0

  public init(leaders: Int = 0, followers: Int = 0, learners: Int = 0) {
    self.leaders = leaders
    self.followers = followers
    self.learners = learners
  }

  /// Leaders and followers.
  public var voters: Int { leaders + followers }
  /// Voters and learners.
  public var total: Int { leaders + followers + learners }
  /// Whether all numbers are 0.
  public var isEmpty: Bool { self == ReplicaCounts() }

  /// Adds replicas of a role.
  ///
  /// - Parameter change: Negative for removed replicas.
  public mutating func count(_ role: ReplicaRole, by change: Int) {
    switch role {
    case .leader: leaders += change
    case .follower: followers += change
    case .learner: learners += change
    }
  }

  public static func + (left: Self, right: Self) -> Self {
    ReplicaCounts(
      leaders: left.leaders + right.leaders, followers: left.followers + right.followers,
      learners: left.learners + right.learners)
  }

  public static func - (left: Self, right: Self) -> Self {
    ReplicaCounts(
      leaders: left.leaders - right.leaders, followers: left.followers - right.followers,
      learners: left.learners - right.learners)
  }
}
