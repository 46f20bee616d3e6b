public import AionModel

/// The caller's introduction (aion.v1.Hello).
package struct Hello: Hashable, Sendable {
  /// The protocol versions that the caller speaks.
  package var versions: ClosedRange<ProtocolVersion>
  /// The cluster that the server must belong to; nil for a client that accepts any.
  package var cluster: ClusterID?
  /// The member or node that the server must be; nil: any member.
  package var addressee: Addressee?
  /// Who the caller is: a member or a client.
  package var caller: Caller
  /// The longest frame that the caller takes.
  package var frameLimit: ByteCount
  /// The highest feature level that the caller knows: it is sent nothing that it cannot read.
  package var knownLevel = FeatureLevel.newest
  /// A random number of the caller's process, which tells apart two processes that claim to be the
  /// same member; 0: not given.
  package var process: UInt64 = 0
  /// Of a member: its settings of placement.
  package var settings: SettingDigests = [:]
  /// Of a member beyond loopback without TLS: an admin's token, if it has tokens.
  package var memberToken: String?

  package init(
    versions: ClosedRange<ProtocolVersion> = ProtocolVersion.supported, cluster: ClusterID?,
    addressee: Addressee? = nil, caller: Caller, frameLimit: ByteCount
  ) {
    self.versions = versions
    self.cluster = cluster
    self.addressee = addressee
    self.caller = caller
    self.frameLimit = frameLimit
  }

  /// Nil unless the caller is of a release before 0.9.0. A client that names no level is let
  /// in, because it may be a program in another language.
  package var refusalOfRelease: HelloRefusal? {
    guard knownLevel < .oldestCaller else { return nil }
    if case .client = caller, knownLevel == .first { return nil }
    // Old releases print this error, and do not retry. They could not read a new kind of error.
    return .unauthenticated(
      "it is of a release before 0.9.0. Upgrade it to 0.9.0 or later; upgrade the members of a "
        + "group to 0.9.0 first, or stop them all")
  }

  /// The kind of caller.
  package enum Caller: Hashable, Sendable {
    /// A member of the group, on one of the two connections over which it sends.
    case replica(PeerIdentity, Lane)
    case client(name: String, token: String?)
  }

  /// The purpose of a connection between members. Each purpose has its own, so that a heartbeat
  /// never waits behind a snapshot.
  package enum Lane: UInt8, Hashable, Sendable, CaseIterable {
    case messages = 1
    case snapshots = 2
  }
}

/// A member's identity and address, as it introduces itself.
public struct PeerIdentity: Hashable, Sendable, Codable {
  /// The member's number in its group.
  public var replica: ReplicaID
  /// The process's name, for people.
  public var name: String
  /// `host:port` at which others reach it.
  public var address: String

  public init(replica: ReplicaID, name: String, address: String) {
    self.replica = replica
    self.name = name
    self.address = address
  }
}

/// The answer to a hello that lets the caller in (aion.v1.Welcome).
package struct Welcome: Hashable, Sendable {
  /// The newest version that both sides speak.
  package var version: ProtocolVersion
  /// The cluster that the host belongs to.
  package var cluster: ClusterID
  /// The member or node that the caller has reached.
  package var host: HostIdentity
  /// The caller's role; nil on a connection between members.
  package var role: ClientRole?
  /// `node` or `monitor`, for a reader that has such a role.
  var narrowRole: String?
  /// The longest frame that the host takes.
  package var frameLimit: ByteCount
  /// The members that the server knows, itself included, by ascending id.
  package var peers: [PeerIdentity]
  /// For a client. Nil from nodes.
  package var founding: FoundingMarks?

  package init(
    version: ProtocolVersion, cluster: ClusterID, host: HostIdentity, role: ClientRole?,
    frameLimit: ByteCount, peers: [PeerIdentity]
  ) {
    self.version = version
    self.cluster = cluster
    self.host = host
    self.role = role
    self.frameLimit = frameLimit
    self.peers = peers
  }
}

/// Why a caller is refused, with both sides' values (aion.v1.HelloRefusal).
public enum HelloRefusal: Error, Hashable, Sendable, CustomStringConvertible {
  case version(asked: ClosedRange<ProtocolVersion>, spoken: ClosedRange<ProtocolVersion>)
  case cluster(asked: ClusterID, found: ClusterID)
  /// nil: any member was asked for.
  case addressee(asked: Addressee?, found: Addressee)
  /// The caller has the same id as the member that it called, or as another one that is connected.
  case sameReplica(ReplicaID)
  /// No certificate, no token, or an unknown one; the text reveals nothing.
  case unauthenticated(String)
  case tooManyConnections(limit: Int)
  case shuttingDown

  public var description: String {
    switch self {
    case .version(let asked, let spoken):
      "it speaks protocol versions \(spoken.lowerBound) to \(spoken.upperBound), asked for were "
        + "\(asked.lowerBound) to \(asked.upperBound); upgrade the older side"
    case .cluster(let asked, let found):
      "it belongs to cluster \(found), asked for was \(asked); check the address"
    case .addressee(let asked, let found):
      "it is \(found), asked for was \(asked?.description ?? "a member"); check the address"
    case .sameReplica(let replica):
      "another process is member \(replica) already, as after a machine was copied; stop one of "
        + "the two"
    case .unauthenticated(let reason): "it does not know the caller: \(reason)"
    case .tooManyConnections(let limit):
      "it has \(limit) connections already; close some, or raise its limit"
    case .shuttingDown: "it is starting or shutting down; ask another server"
    }
  }
}

/// The server's identity, as it introduces itself.
package enum HostIdentity: Hashable, Sendable {
  /// A member of the control plane.
  case replica(PeerIdentity)
  /// A node of the database, which executes fragments.
  case node(NodeID)

  package var addressee: Addressee {
    switch self {
    case .replica(let peer): .replica(peer.replica)
    case .node(let node): .node(node)
    }
  }
}

/// The member or node that a caller wants to reach.
public enum Addressee: Hashable, Sendable, CustomStringConvertible {
  case replica(ReplicaID)
  case node(NodeID)

  public var description: String {
    switch self {
    case .replica(let replica): "member \(replica)"
    case .node(let node): "node \(node)"
    }
  }
}

/// A version of the conversation between processes. Two sides speak the newest that both know.
@frozen
public struct ProtocolVersion: Identity, Strideable {
  public var rawValue: UInt32

  @inlinable
  public init(rawValue: UInt32) { self.rawValue = rawValue }

  /// The versions that this release supports.
  package static let supported: ClosedRange<ProtocolVersion> = 1...1

  // Declared here because `Identity` and `Strideable` both provide one.
  @inlinable
  public static func < (left: ProtocolVersion, right: ProtocolVersion) -> Bool {
    left.rawValue < right.rawValue
  }

  @inlinable
  public func distance(to other: ProtocolVersion) -> Int { Int(other.rawValue) - Int(rawValue) }

  @inlinable
  public func advanced(by count: Int) -> ProtocolVersion {
    ProtocolVersion(UInt32(Int(rawValue) + count))
  }
}
