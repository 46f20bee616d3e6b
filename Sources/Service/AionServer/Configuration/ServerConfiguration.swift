public import AionCluster
public import AionModel
public import AionPlacement
public import AionRPC
public import CoreMetrics
import Logging
import NIOCore

/// The configuration of one member process.
public struct ServerConfiguration: Sendable {
  /// The data directory; its parent must exist.
  public var directory: String
  /// The name of the member.
  public var name: NodeID
  /// The zone that the member runs in, as in the attribute `zone` of nodes. Only "what can I lose?"
  /// reads it.
  public var zone: String?
  /// The address for members and clients; port 0 lets the system choose.
  public var listen: Address
  /// The address that others use to reach this process; nil if it is `listen`.
  public var advertise: Address?
  /// The address of the HTTP pages; nil for none. It needs the package's trait `HTTP`.
  public var pages: Address?
  /// The address for PostgreSQL clients; nil for none. It needs the trait `PostgreSQL`.
  public var postgres: Address?
  /// The address of the HTTP interface and the console; nil for none. It needs the trait `HTTP`.
  public var api: Address?
  /// Host names by which clients reach `api` without TLS, besides those of this configuration.
  public var apiHosts: [String] = []
  /// The maximum number of open connections to `api`. A further connection takes the place of the
  /// oldest idle one, or waits if none is idle.
  public var apiConnections = 1_024
  /// The maximum number of watches that clients may have at this member, caches and requests for
  /// changes over HTTP included. Further ones are refused with code 53300.
  public var watchers = 65_536
  /// Whether the operator states that the directory was moved while the member was stopped. A
  /// directory at a new place is otherwise treated as an old copy, and recovers from the other
  /// members first. A lone member skips the indexes that its original can have given out.
  public var isMoved = false
  /// A backup to restore a new group from if the directory is empty: a file of `aionctl snapshot
  /// save`, or the data directory of a member. Requires `.alone`.
  public var restore: String?
  /// Whether `restore` goes on although this machine's clock is behind the backup, whose clock ran
  /// ahead.
  public var trustsClock = false
  /// The way to begin if the directory is empty.
  public var beginning: ServerBeginning
  /// Whether you state that an empty directory is meant to begin a new cluster, as `aiond
  /// bootstrap` does. Otherwise a member that bootstraps one may have lost its disk. So if it is
  /// alone, it first listens for half a second, and it rejoins a former cluster that calls in its
  /// first minute.
  public var isNewCluster = false
  /// The certificates of this process, and the authority for those of others. Without TLS the
  /// process serves loopback only, unless this value explicitly allows more.
  public var security = TransportSecurity.plaintext()
  /// How often to look whether the files of `security` have changed; nil for never. Changed files
  /// take effect as with `MemberServer.renew`, once two looks agree and they are valid together.
  public var reloadInterval: Duration? = CredentialFiles.standardInterval
  /// The rights of clients, by certificate, token or neither. By default they follow from
  /// `security`.
  public var policy = AccessPolicy()
  /// Limits of all connections: from clients, from members and to members.
  public var limits = ConnectionLimits()
  /// The maximum number of open connections to the pages, as `apiConnections`.
  public var pageConnections = 256
  /// Concurrent sessions of PostgreSQL clients; a further login is refused.
  public var postgresConnections = 100
  /// The number of threads that connections share. The member and its connections to other members
  /// have one more thread. The default is the number of processors minus one, and 4 at most.
  public var connectionThreads = max(1, min(4, System.coreCount - 1))
  /// The configuration of queue, log and snapshots. Its `nodeID` is ignored.
  public var storage = DurableConfiguration()
  /// The time between two heartbeats of a leader.
  public var tick = Duration.milliseconds(100)
  /// The number of ticks without a leader before this member campaigns; up to twice as many.
  public var electionTicks = 10
  /// The maximum time that a leader delays writes to batch them
  /// (`ReplicaConfiguration.commitDelay`).
  public var commitDelay = Duration.milliseconds(2)
  /// The token for joining a group; nil to use the certificate, or an admin's token of `policy`.
  public var joinToken: String?
  /// How long the process tries to join a cluster. It waits without a limit while it reaches a
  /// cluster that has a member of its name, because that cluster needs it back.
  public var joinTimeout = Duration.seconds(60)
  /// The limits for node agents.
  public var nodes = NodeSettings()
  /// The replication of shards. If sharding and auto-rebalance are on, the leader maintains it.
  public var sharding = ShardingConfiguration()
  /// The time between two maintenance passes. A pass also runs when a node comes or goes. Nil for
  /// no passes.
  public var maintenanceInterval: Duration? = .seconds(10)
  /// Makes the source of the progress of PostgreSQL standbys on nodes; nil for none.
  var standbys: (@Sendable (_ permittedLag: ByteCount, Logger) -> any StandbySource)?
  /// The number of log bytes that a standby may lack and still count as caught up.
  public var postgresStandbyLag = ByteCount.mebibytes(1)
  /// Who raises the group's feature level after an upgrade: an operator or the leader. A group that
  /// is founded empty always goes to the newest level that its founders know.
  public var upgrade = UpgradePolicy.manual
  /// Gets the metrics of `/metrics` every five seconds, such as `MetricsSystem.factory`.
  public var metrics: (any MetricsFactory)?
  /// The network in which this process decides whether other machines reach its address.
  package var network = LocalNetwork.system

  /// A member that serves loopback without TLS, to its own user, its group and root.
  public init(
    directory: String, name: NodeID, listen: Address, beginning: ServerBeginning = .alone
  ) {
    self.directory = directory
    self.name = name
    self.listen = listen
    self.beginning = beginning
  }

  /// One of the founders of a group. It listens at its address in the list.
  ///
  /// - Parameter founders: `a=host:port,b=host:port,…`, the same for all of them.
  /// - Throws: `configuration` if the list is malformed, or lacks the name.
  public init(directory: String, name: NodeID, founders: String) throws(ServerFault) {
    let members = try FoundingMember.list(founders)
    guard let own = members.first(where: { $0.name == name }) else {
      throw .configuration("\(name) is not among the founders, \(founders)")
    }
    self.init(directory: directory, name: name, listen: own.address, beginning: .founding(members))
  }

  /// The maximum duration of `MemberServer.close` if the disk responds: the time to answer the
  /// accepted writes, the same time to transfer the leadership, and some time to close the files.
  public var closingTime: Duration { tick * 2 * ReplicaConfiguration.leavingTicks + .seconds(5) }
}

/// The way in which a process begins in an empty directory. A directory that is not empty keeps its
/// member and its group.
public enum ServerBeginning: Hashable, Sendable {
  /// Founds a group of one, which others may join. Give it `.joining` once they have, so that it
  /// finds them if it loses its directory.
  case alone
  /// Founds a group together with other members. All of them need the same list. If the cluster
  /// exists, the process replaces the member with its name and address.
  case founding([FoundingMember])
  /// Joins a group, whose members are at these addresses. If one has the process's name and
  /// address, and is silent, the process replaces it.
  case joining([Address])
}
