import AionModel

/// The role of a member, with the state that only this role has.
enum Role: Hashable, Sendable {
  case follower(leader: ReplicaID?)
  case preCandidate(Ballot)
  case candidate(Ballot)
  case leader(Leader)

  var name: RoleName {
    switch self {
    case .follower: .follower
    case .preCandidate: .preCandidate
    case .candidate: .candidate
    case .leader: .leader
    }
  }
}

/// The role of a member.
public enum RoleName: Hashable, Sendable {
  case follower
  case preCandidate
  case candidate
  case leader
}

/// The votes of one election. The first answer of each voter counts.
struct Ballot: Hashable, Sendable {
  private(set) var granted: [ReplicaID] = []
  private(set) var refused: [ReplicaID] = []

  mutating func record(_ voter: ReplicaID, granted isGranted: Bool) {
    guard answer(of: voter) == nil else { return }
    if isGranted {
      granted.insert(voter, at: granted.firstIndex { $0 > voter } ?? granted.endIndex)
    } else {
      refused.insert(voter, at: refused.firstIndex { $0 > voter } ?? refused.endIndex)
    }
  }

  func answer(of voter: ReplicaID) -> Bool? {
    if granted.contains(voter) { return true }
    return refused.contains(voter) ? false : nil
  }
}

/// The volatile state of a leader (Raft figure 2).
struct Leader: Hashable, Sendable {
  /// One element for each member, including this one, by ascending ID.
  var progress: [Progress]
  var ticksSinceHeartbeat = 0
  var transfer: ReplicaID?
  /// The index of the newest membership change in the log, or a later index. No other change is
  /// accepted until it is applied.
  var pendingConfiguration: LogIndex
  var uncommittedSize = ByteCount.zero
  var reads = ReadQueue()

  func place(of replica: ReplicaID) -> Int? { progress.firstIndex { $0.replica == replica } }

  func progress(of replica: ReplicaID) -> Progress? { progress.first { $0.replica == replica } }
}
