import AionCatalog
import AionCluster
package import AionModel
import AionOutput
import AionPlacement
import AionRPC
import AionRaft

/// The content of `/status`, as JSON.
package struct StatusPage: Codable, Equatable {
  package struct Member: Codable, Equatable {
    package var replica: UInt64
    package var name: String?
    package var address: String?
    package var isVoter: Bool
    /// Known only to the leader: the progress of the member.
    package var match: UInt64?
    package var lag: UInt64?
    /// Whether the member answers the leader.
    package var isActive: Bool?
    /// The problem of the member, as far as this member knows.
    package var problem: String?
  }

  /// A node that is being drained and is not empty.
  package struct Drain: Codable, Equatable {
    package var node: String
    package var replicasLeft: Int
    /// The reason why the node cannot become empty, and what to do about it.
    package var obstacle: String?
  }

  package var release: String
  package var cluster: String
  package var replica: UInt64
  package var name: String
  package var address: String
  package var role: String
  package var leader: UInt64?
  package var term: UInt64
  package var committed: UInt64
  package var applied: UInt64
  package var last: UInt64
  package var snapshot: UInt64
  package var catalogVersion: UInt64
  package var placementEpoch: UInt64
  package var health: String
  /// Bytes.
  package var usedSpace: Int?
  package var freeSpace: Int?
  package var isReady: Bool
  /// The problems of this member, the worst first.
  package var problems: [String]?
  /// The reason why the last reload failed; nil if it succeeded.
  package var reloadFailure: String?
  /// The time of the group's last backup.
  package var lastBackup: String?
  /// The reason why this member's scheduled backups fail.
  package var backupFailure: String?
  /// The old backups that stay because another data directory has saved them.
  package var leftOverBackups: [String]?
  package var members: [Member]
  /// The nodes with agents, by name; 1,000 at most.
  package var agents: [Agent]
  package var drains: [Drain]?
  /// Only the leader knows of suspect replicas, of learners and of the time that nodes are down.
  package var shards: ShardHealth?
  /// The settings of placement in which other members differ.
  package var differingSettings: String?
  /// The clients that follow changes through PostgreSQL's replication protocol; nil if that is off.
  package var followers: [Follower]?
  package var followerSessions: Sessions?
  /// The PostgreSQL standbys on nodes; nil if no primary is configured.
  package var postgres: Primary?

  init(
    _ own: MemberHealth, of state: ClusterSnapshot, table: LivenessTable?,
    reloads: ReloadRecord, replication: ReplicationRecord
  ) {
    let (status, identity) = (own.status, own.identity)
    let storage = status.storage
    release = Release.version
    cluster = "\(storage.clusterID)"
    replica = identity.replica.rawValue
    name = identity.name
    address = identity.address
    role = "\(status.role)"
    leader = status.leader?.rawValue
    term = storage.term.rawValue
    committed = storage.committedIndex.rawValue
    applied = storage.appliedIndex.rawValue
    last = storage.lastIndex.rawValue
    snapshot = storage.snapshotIndex.rawValue
    catalogVersion = storage.catalogVersion.rawValue
    placementEpoch = storage.placementEpoch.rawValue
    health = Self.text(storage.health)
    usedSpace = storage.disk?.used.bytes
    freeSpace = storage.disk?.free.bytes
    isReady = own.unreadiness == nil
    problems = own.problems.map(\.text)
    reloadFailure = reloads.value.failure
    backupFailure = storage.backupFailure
    leftOverBackups = storage.leftOverBackups
    members = status.membership.members.map { Member($0, own) }
    agents = Agent.all(of: state.nodes(), table)
    shards = replication.count(state).health
    drains = replication.drains(in: state).map { drain in
      Drain(
        node: drain.node.name, replicasLeft: drain.replicasLeft,
        obstacle: drain.obstacle?.description)
    }
  }

  private static func text(_ health: DurableStatus.Health) -> String {
    switch health {
    case .writable: "writable"
    case .diskFull: "disk full"
    case .readOnly(let reason): "read only: \(reason)"
    }
  }

  package var json: String {
    // Encoding strings and numbers does not fail.
    return ((try? jsonText()) ?? "{}") + "\n"
  }
}

extension StatusPage.Member {
  fileprivate init(_ id: ReplicaID, _ health: MemberHealth) {
    let status = health.status
    let peer =
      id == health.identity.replica
      ? health.identity : health.peers.first { $0.replica == id }
    let progress = status.progress.first { $0.replica == id }
    let last = status.storage.lastIndex.rawValue
    replica = id.rawValue
    name = peer?.name
    address = peer?.address
    isVoter = status.membership.voters.contains(id)
    match = progress?.match.rawValue
    lag = progress.map { last - min(last, $0.match.rawValue) }
    isActive = health.answers(id)
    problem = health.problem(of: id)
  }
}
