package import AionCatalog
public import AionModel

/// A client's request to a control plane (aion.v1.Operation).
package enum Operation: Hashable, Sendable {
  /// Applies a command batch. With a stamp, the request may be repeated.
  case propose(CommandBatch)
  case read(Query, Freshness)
  /// The complete state, in chunks.
  case snapshot(Freshness)
  /// Every change at this index and after it, for as long as the client listens.
  case changes(from: LogIndex)
  case status
  case manage(Management)
  /// A heartbeat of a node's agent. It may be repeated.
  case heartbeat(Heartbeat)

  /// The role that a client needs for this.
  package var neededRole: ClientRole {
    switch self {
    case .read, .snapshot, .changes, .status: .reader
    case .propose(let batch): batch.concernsMembers ? .admin : .writer
    case .heartbeat: .writer
    case .manage: .admin
    }
  }
}

extension Operation {
  /// Whether the work takes only microseconds, waiting not counted.
  var isBrief: Bool {
    switch self {
    case .propose, .status, .heartbeat: true
    case .read(let query, _): query.isBrief
    case .snapshot, .changes, .manage: false
    }
  }
}

extension Operation {
  /// The nodes of the database on whose behalf this is sent.
  package var nodes: [NodeID] {
    switch self {
    case .heartbeat(let heartbeat): [heartbeat.node]
    case .propose(let batch): batch.commands.compactMap(\.subjects.registeredNode)
    case .read, .snapshot, .changes, .status, .manage: []
    }
  }
}

extension CommandBatch {
  /// Whether it changes what the members of the group must know or hold, and not the catalog.
  fileprivate var concernsMembers: Bool {
    commands.contains { command in
      if case .setMetadataRoom = command { return true }
      return if case .raiseFeatureLevel = command { true } else { false }
    }
  }
}

/// How new the state must be that a read sees.
public enum Freshness: Hashable, Sendable {
  /// It shows every write that any member acknowledged before.
  case linearizable
  /// The state of the member that is asked, as soon as it has applied this index.
  case local(atLeast: LogIndex)
}

/// A change to the group of members.
package enum Management: Hashable, Sendable {
  /// Adds a member, as a learner.
  case add(PeerIdentity)
  /// Lets a learner vote.
  case promote(ReplicaID)
  /// Removes a member. Its id is never used again.
  case remove(ReplicaID)
  /// nil: to the member with the longest log.
  case transferLeadership(to: ReplicaID?)
  /// Writes a snapshot on the member that is asked, and deletes the log that the snapshot replaces.
  case compact
  /// As `compact`, and deletes all older log and snapshots.
  case eraseHistory
}

/// The answer to an operation (aion.v1.OperationAnswer).
package enum OperationAnswer: Hashable, Sendable {
  /// The change was made.
  case applied(Applied)
  /// Nothing was changed, unless `ClusterError.leavesChangeOpen` is true.
  case refused(ClusterError)
  case read(ReadAnswer)
  case snapshot(SnapshotEnd)
  case status(ServiceStatus)
  case heartbeat(HeartbeatAnswer)
}

/// After the last chunk of a state: its version.
package struct SnapshotEnd: Hashable, Sendable {
  /// The last log index that the state includes.
  package var index: LogIndex
  /// The digest of the state, to verify the received one.
  package var digest: StateDigest

  package init(index: LogIndex, digest: StateDigest) {
    self.index = index
    self.digest = digest
  }
}
