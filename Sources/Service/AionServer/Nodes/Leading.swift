import AionCluster
import AionModel
import AionNode
import AionRPC
import AionRaft

/// One leadership term of this process. Work that belongs to this term is void in any other.
struct Leading {
  let plane: ReplicatedControlPlane
  let term: Term
  /// The index of its first entry.
  let termStart: LogIndex
  private let switchboard: Switchboard

  fileprivate init(
    _ plane: ReplicatedControlPlane, _ leadership: NodeLeadership, _ switchboard: Switchboard
  ) {
    self.plane = plane
    term = leadership.term
    termStart = leadership.termStart
    self.switchboard = switchboard
  }

  var cluster: ClusterID { switchboard.cluster }

  var isOver: Bool {
    let leadership = switchboard.leadership
    return leadership.role != .leader || leadership.term != term
  }

  /// Confirms that this process was the leader at some moment after the call, and that its state
  /// includes every write that was acknowledged before.
  func confirm() async throws(ClusterError) {
    try await plane.confirmRead()
    // A follower's read is confirmed too, but by another leader.
    if isOver { throw switchboard.notLeader }
  }
}

extension Switchboard {
  /// The current leadership of this process.
  ///
  /// - Throws: `notLeader`, with the leader if it is known.
  func leading() throws(ClusterError) -> Leading {
    let leadership = leadership
    guard let plane, !isLeaving, leadership.role == .leader else { throw notLeader }
    return Leading(plane, leadership, self)
  }

  /// The refusal that redirects a client to the leader.
  var notLeader: ClusterError {
    let leader = leadership.leader
    guard let leader, leader != identity.replica, let peer = book[leader] else {
      return .notLeader(leader: nil, address: nil)
    }
    return .notLeader(
      leader: try? NodeID(peer.name), address: peer.address.isEmpty ? nil : peer.address)
  }
}
