package import AionModel

/// How a member starts in an empty directory.
package enum NodeBeginning: Hashable, Sendable {
  /// As one of the founders of a group. Give every founder the same list. It is written into the
  /// directory before anything else, and a later opening with another list is refused.
  case bootstrap([ReplicaID])
  /// As a member that joins a group. It has no data until a leader sends it a snapshot. In a
  /// directory that is not empty, this has no effect.
  case join

  var founders: [ReplicaID] {
    switch self {
    case .bootstrap(let members): Set(members).sorted()
    case .join: []
    }
  }
}
