import AionCluster
import AionLog
import AionModel
import AionNode
import AionRPC
import AionRaft
import Logging
import Synchronization

/// Connects a member to the network: it decides which connections are needed, and passes messages
/// and requests on.
///
/// A member knows the others only by their ids, and the network knows only addresses, which can
/// change. This type keeps the book between the two. When the log adds member 4, for example, it
/// notes that member's address and connects to it. It also outlasts the member: it listens before
/// the directory is open and while it closes, and then drops messages and refuses requests. That is
/// safe, because Raft repeats whatever is still needed.
final class Switchboard: Host, ReplicaDelegate {
  let cluster: ClusterID
  /// Handles the heartbeats of node agents.
  let watch: NodeWatch
  let peerSettings: PeerSettings
  let reloads = ReloadRecord()
  let pulse = ReadPulse()
  let pins = PinnedStates()
  let memberStatuses: MemberStatuses
  /// Whether it has started alone on a restored directory, and its settings name other members.
  let awaitsJoins = Atomic(false)
  let relay: LeaderRelay
  let watchers: WatcherQuota
  let replication: ReplicationRecord
  let backups: BackupRecord
  /// Counters of PostgreSQL clients that follow the catalog; nil if there is no address for them.
  let followers: @Sendable () -> ServiceStatus.Streams?
  /// The facts about this member that come from the settings and from the HTTP interface.
  let outerFacts: @Sendable () -> MemberFacts
  let directory: String
  private let bookFile: HintFile
  let logger: Logger
  let state: Mutex<State>
  let fate: MemberFate
  /// Opens when a new member finds that its cluster runs without this directory, with the address
  /// of the member that has shown that, if it has called.
  let superseded = Latch<Address?>()
  let formerCluster = FormerCluster()
  let rejoining: ServerConfiguration.Rejoining

  init(
    _ identity: PeerIdentity, of cluster: ClusterID, in directory: String, book: PeerBook,
    watch: NodeWatch, settings: PeerSettings, relay: LeaderRelay, replication: ReplicationRecord,
    followers: @escaping @Sendable () -> ServiceStatus.Streams?,
    outerFacts: @escaping @Sendable () -> MemberFacts, watcherLimit: Int, fate: MemberFate,
    rejoining: ServerConfiguration.Rejoining, logger: Logger
  ) {
    self.fate = fate
    self.rejoining = rejoining
    watchers = WatcherQuota(limit: watcherLimit)
    self.cluster = cluster
    self.outerFacts = outerFacts
    self.directory = directory
    bookFile = HintFile("\(directory)/\(PeerBook.fileName)")
    (self.watch, peerSettings) = (watch, settings)
    (self.relay, self.replication, self.followers) = (relay, replication, followers)
    backups = BackupRecord(in: directory)
    memberStatuses = MemberStatuses(backups)
    self.logger = logger
    state = Mutex(
      State(identity: identity, book: book, standing: OwnMembership(identity.replica)))
  }

  /// Attaches the network. Messages are sent from now on.
  func attach(_ endpoint: Endpoint, address: String) {
    state.withLock { state in
      state.endpoint = endpoint
      state.identity.address = address
    }
    shareContacts()
    connect()
  }

  func attach(_ plane: ReplicatedControlPlane) {
    let names = state.withLock { state in
      state.plane = plane
      return state.book.names
    }
    plane.name(names)
    shareContacts()
  }

  /// Gives the member the names and addresses that the members state for themselves, including its
  /// own.
  private func shareContacts() {
    let (plane, contacts) = state.withLock { state in
      let own = state.identity
      let contact = GroupRecord.Contact(own.replica, name: own.name, address: own.address)
      let isReachable = Address(own.address)?.isUnspecified == false
      return (state.plane, state.book.ownWords + (isReachable ? [contact] : []))
    }
    plane?.share(contacts)
  }

  /// Detaches member and network. Nothing is passed on or served afterwards.
  func detach() {
    state.withLock { state in
      state.plane = nil
      state.endpoint = nil
    }
  }

  /// Call it while the member still holds its directory.
  func closeFiles() async {
    await bookFile.close()
    await backups.close()
  }

  func leave() { state.withLock { $0.isLeaving = true } }

  var plane: ReplicatedControlPlane? { state.withLock { $0.plane } }
  /// The control plane for writes; nil also while the process shuts down.
  var planeForWrites: ReplicatedControlPlane? { state.withLock { $0.isLeaving ? nil : $0.plane } }
  var endpoint: Endpoint? { state.withLock { $0.endpoint } }
  var leadership: NodeLeadership { state.withLock { $0.leadership } }
  var membership: Membership { state.withLock { $0.standing.membership } }
  var serving: Int { state.withLock { $0.serving } }
  var isLeaving: Bool { state.withLock { $0.isLeaving } }
  var fault: NodeFault? { plane?.fault ?? state.withLock { $0.fault } }
  /// Whether this member belongs to its group.
  var standing: OwnMembership { state.withLock { $0.standing } }
  /// Whether this process must search for its group.
  var needsSearch: Bool {
    let standings = endpoint?.standings ?? []
    return standing.mustSearch { leader in
      standings.contains { $0.replica == leader && $0.isConnected }
    }
  }
  var book: PeerBook { state.withLock { $0.book } }
  var missingAddresses: MissingAddresses {
    let reachesAny = endpoint?.standings.contains(where: \.isConnected) == true
    return state.withLock { $0.missingAddresses(reachesAny: reachesAny) }
  }
  var lackingTokens: Set<ReplicaID> { state.withLock { $0.lackingTokens } }
  /// Members that run twice.
  var twins: [ReplicaTwins] { state.withLock { $0.twins.current(at: .now) } }
}

// MARK: - For members and clients that connect

extension Switchboard {
  var identity: PeerIdentity { state.withLock { $0.identity } }
  var foundingMarks: FoundingMarks? { plane?.foundingMarks }

  /// The members that this process tells to those that connect. Former members are left out,
  /// because a new member would try to connect to them.
  var peers: [PeerIdentity] {
    state.withLock { state in
      let others = state.book.peers.filter {
        $0.replica != state.identity.replica && state.needs($0.replica)
      }
      return (others + [state.identity]).sorted { $0.replica < $1.replica }
    }
  }

  func met(_ peer: PeerIdentity) {
    if note(peer, from: .itself) { shareContacts() }
    endpoint?.connectNow(to: peer.replica)
  }

  func met(_ peer: ReplicaID, lackingToken: Bool) {
    state.withLock { state in
      state.lackingTokens.remove(peer)
      if lackingToken, state.lackingTokens.count < PeerBook.limit {
        state.lackingTokens.insert(peer)
      }
    }
  }

  func met(_ twins: ReplicaTwins) {
    guard state.withLock({ $0.twins.note(twins, at: .now) }) else { return }
    logger.error(
      "a member runs twice, as after a machine was copied; stop one of the two",
      metadata: [
        "replica": "\(twins.replica)", "connected": "\(twins.address)",
        "refused": "\(twins.refused)",
      ])
  }

  func called(_ call: MemberCall) { formerCluster.note(call) }

  func heard(of peer: PeerIdentity) { note(peer, from: .others) }

  /// Records a member that answered at an address where this process searched for the group.
  func found(_ peer: PeerIdentity, at address: Address) {
    guard peer.replica != identity.replica else { return }
    state.withLock { $0.book.note(address, of: peer.name) }
    let isReachable = Address(peer.address)?.isUnspecified == false
    // The member does not know its own address. Record this one only here, not in the log.
    let known = PeerIdentity(replica: peer.replica, name: peer.name, address: "\(address)")
    if isReachable { met(peer) } else { note(known, from: .others) }
    connect()
  }

  /// Handles the answer of a member that was asked about the group. If the leader says that this
  /// process is not a member, it was removed while it was down. A founder that started with an
  /// empty directory then rejoins or ends, because the group knows another directory of this
  /// member.
  func heard(_ report: GroupReport, isNewFounder: Bool) {
    guard let own = plane?.status().storage else { return }
    let wasRemoved = state.withLock {
      $0.standing.hear(report, inTerm: own.term, committed: own.committedIndex)
    }
    guard wasRemoved, !supersede() else { return }
    logger.warning("this member was removed from its group while it was down")
    if isNewFounder { fate.reject(.strangeDirectory(identity.replica, path: directory)) }
    fate.noteRemoval()
  }

  /// Gives up a directory that has never stored or voted for anything, if the member may rejoin.
  ///
  /// - Returns: Whether it does.
  @discardableResult
  func supersede() -> Bool {
    guard rejoining == .byItsSettings, let status = plane?.status(), !status.isIntroduced,
      status.storage.lastIndex == .zero
    else { return false }
    superseded.open(nil)
    return true
  }

  @discardableResult
  func note(_ peer: PeerIdentity, from source: PeerBook.Source) -> Bool {
    let (isNews, book, plane) = state.withLock { state in
      guard peer.replica != state.identity.replica else {
        return (false, state.book, state.plane)
      }
      state.makeRoomInBook()
      let isNews = state.book.note(peer, from: source)
      if isNews { bookFile.replace(by: state.book.text) }
      return (isNews, state.book, state.plane)
    }
    guard isNews else { return false }
    logger.info(
      "learned the address of a member",
      metadata: ["replica": "\(peer.replica)", "address": "\(peer.address)"])
    plane?.name(book.names)
    connect()
    return true
  }

  func received(_ envelope: [UInt8], from peer: ReplicaID) {
    // An unreadable message is dropped, as if the network had lost it. So is one that names another
    // sender than the connection.
    let (plane, lacksToken) = state.withLock { ($0.plane, $0.lackingTokens.contains(peer)) }
    guard let plane, var decoded = try? Envelope(decoding: envelope), decoded.from == peer else {
      return
    }
    if lacksToken { decoded.knownLevel = FeatureLevel(FeatureLevel.demandsTokens.rawValue - 1) }
    plane.receive(decoded, size: ByteCount(envelope.count))
  }

  func lost(_ peer: ReplicaID) { plane?.peerLost(peer) }

  func turnedAway(_ end: ConnectionEnd, from address: String) {
    guard let kept = state.withLock({ $0.turnedAway.pass(at: .now) }) else { return }
    var metadata: Logger.Metadata = ["from": "\(address)", "reason": "\(end)"]
    if kept > 0 { metadata["before"] = "\(kept) more" }
    logger.warning("refused a connection", metadata: metadata)
  }

  /// Logs that a member cannot be reached.
  func notReached(_ peer: ReplicaID, because end: ConnectionEnd) {
    let (addresses, hasLeader) = state.withLock { state in
      (state.book.addresses(of: peer), state.leadership.leader != nil)
    }
    var metadata: Logger.Metadata = [
      "replica": "\(peer)", "address": "\(addresses.map(\.description).joined(separator: ", "))",
      "reason": "\(end)",
    ]
    // Until all founders have met, no member can have moved.
    if !hasLeader, plane?.status().isIntroduced != false {
      metadata["if it has moved"] = "start this member with --join HOST:PORT of a running member"
    }
    switch end {
    // The other process was stopped or has not started yet. It will come back.
    case .closed, .network: logger.info("no connection to a member", metadata: metadata)
    case .fault, .refused, .tls, .unanswered:
      logger.warning("no connection to a member", metadata: metadata)
    }
  }

  var servesOnEventLoops: Bool { true }

  func begin(
    _ request: Request, for client: ClientIdentity, answer: PendingAnswer
  ) -> Bool {
    // Forwarding a request or admitting a member needs a task to wait in.
    guard !(request.mayBePassedOn && leadership.role != .leader),
      !JoinRequest.isOne(request.payload)
    else { return false }
    return OperationServer(ReplicaService(switchboard: self))
      .begin(request, for: client, answer: answer)
  }

  func serve(
    _ request: Request, for client: ClientIdentity, through items: ItemStream
  ) async -> Response {
    state.withLock { $0.serving += 1 }
    defer { state.withLock { $0.serving -= 1 } }
    // Join requests have their own format. Everything else is an operation of a client.
    if let asked = try? JoinRequest(decoding: request.payload) {
      return await JoinService(switchboard: self).serve(asked, for: client)
    }
    let response = await OperationServer(ReplicaService(switchboard: self))
      .serve(request, for: client, through: items)
    return await passOn(request, for: client, answered: response, through: items)
  }
}
