import AionLog
package import AionModel
import AionRaft

// A group may use only features that all of its members know (Docs/Operating/Upgrading.md). The
// leader refuses commands above the feature level that it has applied. It raises the level only if
// every member has just reported that it knows the new one.

/// The highest feature level that a member knows; nil if the member does not respond.
package struct MemberLevel: Hashable, Sendable, Codable {
  package var replica: ReplicaID
  package var level: FeatureLevel?

  package init(replica: ReplicaID, level: FeatureLevel?) {
    self.replica = replica
    self.level = level
  }
}

extension Node {
  /// The feature levels of the members, by ascending ID. A follower knows only the levels of
  /// members that have sent it messages lately.
  package var memberLevels: [MemberLevel] {
    raft.membership.members.map { replica in
      let level =
        replica == raft.id
        ? options.knownLevel : knownLevels.level(of: replica, within: silenceTimeout)
      return MemberLevel(replica: replica, level: level)
    }
  }

  /// Whether a member has sent a message lately.
  func isResponding(_ replica: ReplicaID) -> Bool {
    replica == raft.id || knownLevels.level(of: replica, within: silenceTimeout) != nil
  }

  /// Checks whether a command may be proposed at the group's feature level.
  ///
  /// - Throws: The reason, if not.
  mutating func requireLevels(_ levels: CommandLevels) throws(ClusterError) {
    guard raft.roleName == .leader else { throw notLeader }
    let current = machine.featureLevel
    guard levels.needed <= current else {
      throw .needsFeatureLevel(levels.needed, current: current)
    }
    // Every member knows the current level. It knows the floor, too, or no other would let it in.
    // So an old group reaches the floor although a member is dead.
    guard levels.known > max(current, .floor) else { return }
    guard raft.isReadyForConfigurationChange, applied >= registrationIndex else {
      throw .membershipRefused(.changeInProgress)
    }
    let unready = memberLevels.filter { $0.level.map { $0 < levels.known } ?? true }
    guard unready.isEmpty else { throw unreadiness(unready, for: levels.known) }
    proposedLevel = max(proposedLevel, levels.known)
  }

  private func unreadiness(_ members: [MemberLevel], for level: FeatureLevel) -> ClusterError {
    let reasons = members.map { member in
      "\(name(of: member.replica)) "
        + (member.level.map { "knows level \($0) only" } ?? "is not heard of")
    }
    return .other(
      sqlState: "55000",  // object_not_in_prerequisite_state
      message: "not every member is ready for feature level \(level): "
        + "\(reasons.joined(separator: ", ")); upgrade or remove them, and retry")
  }

  /// The ID and the name of a member, for messages.
  func name(of replica: ReplicaID) -> String {
    let name = group.contact(of: replica)?.name ?? names[replica]?.node.name
    return name.map { "replica \(replica) (\($0))" } ?? "replica \(replica)"
  }

  /// Ticks without a message after which a member counts as down.
  private var silenceTimeout: Int { raft.electionTicks * 2 }
}
