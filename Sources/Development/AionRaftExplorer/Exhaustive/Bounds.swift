import AionModel
package import AionRaft

/// The limits of an exploration. The explorer visits every state within them.
package struct Bounds: Sendable {
  /// The number of members, from 1 to 4.
  package var nodes = 3
  /// How many members vote from the start. These are the first ones; the others can be added.
  package var voters = 3
  /// The highest term that a member may reach.
  package var terms = 3
  /// Messages in flight at a time.
  package var inFlight = 6
  package var preVote = false
  package var checkQuorum = false
  /// Whether each entry is sent in a message of its own.
  package var splitsEntries = false
  /// The membership changes that may be proposed. `limits` has how many proposals there may be in
  /// all.
  package var changes: [ConfigurationChange] = []
  /// How often each kind of event may occur in one history.
  package var limits = Tally()

  package init() {
    limits[.proposal] = 1
    limits[.crash] = 1
    limits[.drop] = 0
    limits[.duplicate] = 0
    limits[.tick] = 0
    limits[.timeout] = 4
    limits[.change] = 0
    limits[.transfer] = 0
    limits[.read] = 0
    limits[.compaction] = 0
  }

  /// Why the bounds cannot be used; nil if they can.
  package var complaint: String? {
    if !(1...4).contains(nodes) { return "nodes must be from 1 to 4, not \(nodes)" }
    if !(1...nodes).contains(voters) { return "voters must be from 1 to \(nodes), not \(voters)" }
    if !(1...60).contains(terms) { return "terms must be from 1 to 60, not \(terms)" }
    if !(1...31).contains(inFlight) { return "in-flight must be from 1 to 31, not \(inFlight)" }
    if changes.count > 255 { return "at most 255 changes, not \(changes.count)" }
    return nil
  }

  /// Timeouts are as short as possible: a member campaigns at its second tick.
  var options: RaftOptions {
    var options = RaftOptions()
    options.electionTicks = 2
    options.electionJitterTicks = 1
    options.heartbeatTicks = 1
    if splitsEntries { options.maximumMessageSize = .zero }
    options.preVote = preVote
    options.checkQuorum = checkQuorum
    return options
  }

  var ids: [ReplicaID] { (1...UInt64(nodes)).map { ReplicaID($0) } }

  /// Like a transcript, a group begins after a snapshot, which can be sent to a new member.
  var start: SnapshotMetadata {
    SnapshotMetadata(
      position: LogPosition(term: 1, index: 2),
      membership: Membership(voters: Array(ids.prefix(voters))))
  }

  func start(of replica: ReplicaID) -> SnapshotMetadata {
    let isMember = start.membership.contains(replica)
    return isMember ? start : SnapshotMetadata(position: .zero, membership: Membership())
  }
}

/// How often each kind of limited event has occurred.
package struct Tally: Hashable, Sendable {
  package enum Kind: UInt64, CaseIterable, Sendable {
    case proposal
    case change
    case crash
    case drop
    case duplicate
    case tick
    case timeout
    case transfer
    case read
    case compaction
  }

  /// Six bits for each kind.
  private(set) var packed: UInt64 = 0

  package static let highest = 63

  package init(packed: UInt64 = 0) { self.packed = packed }

  package subscript(kind: Kind) -> Int {
    get { Int((packed >> (6 * kind.rawValue)) & 63) }
    set {
      let shift = 6 * kind.rawValue
      packed = packed & ~(63 << shift) | UInt64(min(max(newValue, 0), Tally.highest)) << shift
    }
  }
}
