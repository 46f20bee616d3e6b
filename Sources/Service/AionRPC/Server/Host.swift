package import AionCatalog
package import AionModel

/// The process behind a listener, as its clients see it. Called from event loops, so it must not
/// block.
package protocol RequestHost: Sendable {
  /// Callers of another cluster are refused.
  var cluster: ClusterID { get }
  /// The identity that the process presents to others.
  var introduction: HostIdentity { get }
  /// The same process as other members see it; nil: it is no member, and refuses theirs.
  var replicaHost: (any Host)? { get }

  /// False while the process only listens for members. It then hangs up on every caller, as if it
  /// had not started.
  var answersCallers: Bool { get }

  /// A caller with a member's credential has said hello, whatever its cluster is.
  func called(_ call: MemberCall)
  /// A caller was refused, or its connection ended before it was accepted: why, and from where.
  func turnedAway(_ end: ConnectionEnd, from address: String)
  /// Works on a client's request; runs in a task of its own, which is cancelled when the client
  /// no longer waits.
  func serve(
    _ request: Request, for client: ClientIdentity, through items: ItemStream
  ) async -> Response
  /// Begins to handle a request that needs no task, because it takes little time of its own. Called
  /// before `serve` if the host serves on event loops.
  ///
  /// - Parameter answer: Where the answer goes, once.
  /// - Returns: false when the request is one for `serve`.
  func begin(
    _ request: Request, for client: ClientIdentity, answer: PendingAnswer
  ) -> Bool
  /// Whether `serve` may run on an event loop, which it shares with connections of members: it must
  /// do long work elsewhere. Requests are answered sooner then.
  var servesOnEventLoops: Bool { get }
}

/// A member's process, as clients and other members see it.
package protocol Host: RequestHost {
  /// The identity that the member presents to others.
  var identity: PeerIdentity { get }
  /// The members that it knows, itself included, by ascending id.
  var peers: [PeerIdentity] { get }

  /// For clients: which founding of its cluster it belongs to.
  var foundingMarks: FoundingMarks? { get }
  /// The level that it has applied.
  var featureLevel: FeatureLevel { get }
  /// For other members, which compare them with their own.
  var settings: SettingDigests { get }

  /// A member has connected with these settings.
  func met(_ peer: ReplicaID, with settings: SettingDigests)
  /// A member has connected, and has or lacks the token that feature level 8 demands.
  func met(_ peer: ReplicaID, lackingToken: Bool)
  /// A member has introduced itself, with its address.
  func met(_ peer: PeerIdentity)
  /// Another member passed on a member's address, which may be out of date.
  func heard(of peer: PeerIdentity)
  /// A message of another member, in the order in which they came over one connection.
  func received(_ envelope: [UInt8], from peer: ReplicaID)
  /// Two processes claim to be the same member; the second one was refused.
  func met(_ twins: ReplicaTwins)
  /// The connection over which a member sent its messages has ended, as it does when the process
  /// ends. Called after the last message, and not if the member has made another connection since.
  func lost(_ peer: ReplicaID)
}

extension RequestHost {
  /// By default this is ignored.
  package func turnedAway(_ end: ConnectionEnd, from address: String) {}

  package var answersCallers: Bool { true }
  package func called(_ call: MemberCall) {}

  package var servesOnEventLoops: Bool { false }

  package func begin(
    _ request: Request, for client: ClientIdentity, answer: PendingAnswer
  ) -> Bool { false }

  /// For processes that are no members.
  package var replicaHost: (any Host)? { nil }
}

extension Host {
  /// Introduces itself as a member.
  package var introduction: HostIdentity { .replica(identity) }

  /// Itself.
  package var replicaHost: (any Host)? { self }

  package var featureLevel: FeatureLevel { .newest }

  /// By default this is ignored.
  package func met(_ peer: ReplicaID, lackingToken: Bool) {}

  /// By default nothing happens before the timeout.
  package func lost(_ peer: ReplicaID) {}

  /// By default this is ignored.
  package func met(_ twins: ReplicaTwins) {}
}

/// Two processes that claim to be the same member, as after a machine was copied.
package struct ReplicaTwins: Hashable, Sendable {
  /// The member that both processes claim to be.
  package var replica: ReplicaID
  /// The address of the connected process.
  package var address: String
  /// The address of the refused process.
  package var refused: String

  package init(replica: ReplicaID, address: String, refused: String) {
    self.replica = replica
    self.address = address
    self.refused = refused
  }
}

/// A client as it was accepted.
package struct ClientIdentity: Hashable, Sendable {
  /// The client's name, for people.
  package var name: String
  /// What the client may do.
  package var role: ClientRole
  /// The nodes of the database that it may act for.
  package var nodes = NodeRight.every
  /// The highest feature level that it knows.
  package var knownLevel = FeatureLevel.newest
  /// The author that the log records with the client's changes.
  package var origin = ChangeOrigin()
  /// Whether it is a member, which passes on requests of others.
  var mayAskForOthers = false
  /// Whether it has the role `node`: a reader that is shown no hashes of passwords, and may send
  /// the heartbeats, reports, attributes and stops of its own `nodes`.
  package var isNode = false
  /// Whether it has the role `monitor`: a reader that is shown no hashes of passwords.
  var isMonitor = false
  /// Set for the role `keys`. Its `role` is a reader's, until `KeyGate` has checked a request.
  package var keys: KeyRights?

  /// What it has shown, without the secret.
  package var credential: String { origin.author?.credential ?? "" }

  package var readsPasswords: Bool { !isNode && !isMonitor && keys == nil }

  /// The client that a request is made for: another than this one when a member passes it on.
  func asking(_ request: Request) -> ClientIdentity {
    guard mayAskForOthers, let author = request.author else { return self }
    var client = self
    client.origin = ChangeOrigin(author: author)
    return client
  }
}

extension ClientIdentity {
  init(
    _ name: String, as role: ClientRole, with rights: Credentials.Rights, credential: String,
    from address: String
  ) {
    self.init(
      name: name, role: role, nodes: rights.nodes, mayAskForOthers: rights.mayAskForOthers,
      isNode: rights.isNode, isMonitor: rights.isMonitor, keys: rights.keys)
    origin = ChangeOrigin(author: .init(role: roleName, credential: credential, address: address))
  }

  package var roleName: String {
    if keys != nil { return KeyRights.roleName }
    if isNode || isMonitor { return isNode ? "node" : "monitor" }
    // Each request over HTTP asks for it, and interpolating the case would use reflection.
    return switch role {
    case .reader: "reader"
    case .writer: "writer"
    case .admin: "admin"
    }
  }
}
