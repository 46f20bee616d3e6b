import AionModel
import NIOSSL
import Synchronization

/// The addresses of a group's members as a client knows them, the leader among them, and the
/// connections to those in use.
///
/// If a member names a leader that the client has just failed to reach, the client takes a detour:
/// it has that member relay its requests.
package final class ReplicaDirectory: Sendable {
  fileprivate struct State {
    /// First the configured ones, then those that members have named.
    var addresses: [Address] { didSet { current = nil } }
    var leader: Address? { didSet { current = nil } }
    var open: [Address: ClientConnection] = [:] { didSet { current = nil } }
    /// The last value of `nextConnected`, kept because most requests go to the same member.
    var current: Member?
    /// All connections, also those that have left `open` and still have requests.
    var made: [Reference] = []
    var opening: [Address: Task<Opened, Never>] = [:]
    /// The position of the next member in `addresses`. It rises when a member did not answer.
    var position = 0 { didSet { current = nil } }
    /// The addresses that did not answer in time.
    var silent: [Address: Silence] = [:] { didSet { current = nil } }
    /// The addresses that took no connection, and until when that is a reason for a detour.
    var unreached: [Address: ContinuousClock.Instant] = [:]
    /// The time of the next question for the members.
    var nextDiscovery: ContinuousClock.Instant
    /// Why the changed certificate is not in use, as it was last reported.
    var certificateFailure: String?
    var isClosed = false
  }

  /// Others are preferred to a silent member for a fixed time, and beyond it until the member has
  /// answered a ping. Otherwise a long election would bring the client back to a frozen leader.
  fileprivate struct Silence: Sendable {
    var end: ContinuousClock.Instant
    weak var pinged: ClientConnection?

    func lasts(at now: ContinuousClock.Instant) -> Bool { now < end || pinged?.awaitsPong == true }
  }

  fileprivate struct Reference: Sendable { weak var connection: ClientConnection? }

  typealias Member = (address: Address, connection: ClientConnection)
  typealias Opened = Result<ClientConnection, ConnectionEnd>

  let cluster: OwnCluster
  private let configuration: RemoteConfiguration
  private let now: @Sendable () -> ContinuousClock.Instant
  private let state: Mutex<State>
  private let detour = Atomic(false)

  /// How often a client on a detour tries the direct way.
  private static let detourCheck = Duration.seconds(2)

  /// A server that names more members is faulty or hostile. A client whose requests are relayed
  /// needs only the configured addresses.
  private var addressLimit: Int { configuration.isRelayed ? configuration.addresses.count : 64 }

  /// - Parameter now: The time; a test's own where it must not depend on it.
  package init(
    _ configuration: RemoteConfiguration,
    now: @escaping @Sendable () -> ContinuousClock.Instant = { .now }
  ) {
    self.configuration = configuration
    self.now = now
    cluster = OwnCluster(configuration)
    state = Mutex(
      State(
        addresses: configuration.addresses, nextDiscovery: now() + configuration.discoveryInterval))
  }

  /// The member to ask next: the leader when it is known, else one after the other.
  package var next: Address? {
    let now = now()
    return state.withLock { state in
      if let leader = state.leader { return leader }
      return state.inTurn.first { !state.isSilent($0, at: now) } ?? state.inTurn.first { _ in true }
    }
  }

  /// The member to ask next, if there is a connection to it and it has not been silent.
  var connected: Member? {
    state.withLock { state in
      if state.current == nil { state.current = state.nextConnected }
      return state.current?.connection.isOpen == true ? state.current : nil
    }
  }

  /// All known addresses, in the order in which they were learned.
  var addresses: [Address] { state.withLock { $0.addresses } }

  /// A member named the leader; nil: it knows none, and is asked again only after the others. A
  /// leader that has just failed to answer is not accepted.
  package func noteLeader(
    _ leader: Address?, from address: Address, over connection: ClientConnection? = nil
  ) {
    let now = now()
    // The member can neither handle the request nor relay it.
    if configuration.isRelayed { return failed(address, over: connection) }
    state.withLock { state in
      state.silent[address] = nil
      if let leader { state.add([leader], limit: addressLimit) }
      if let leader, leader != address, state.isOutOfReach(leader, at: now),
        !detour.exchange(true, ordering: .relaxed)
      {
        state.leader = address
        state.nextDiscovery = min(state.nextDiscovery, now + Self.detourCheck)
        return
      }
      state.leader = leader.flatMap { $0 == address || state.isSilent($0, at: now) ? nil : $0 }
      if state.leader == nil { state.leave(address) }
    }
  }

  /// Whether requests ask to be relayed, because the leader was out of reach.
  package var isOnDetour: Bool { detour.load(ordering: .relaxed) }

  /// The leader has answered at its own address.
  package func endDetour(leader: Address) {
    led(leader)
    detour.store(false, ordering: .relaxed)
  }

  /// The member of this process has a new leader. Requests that wait at the old one move on.
  func moveRequests(to leader: ReplicaID) {
    let former = state.withLock { state in state.leader.flatMap { state.open[$0] } }
    guard let former, former.welcome.host.addressee != .replica(leader) else { return }
    former.endMovableRequests()
  }

  /// Whether it is time to look at the certificate and ask for the members. The caller that gets
  /// true must do so.
  func isDiscoveryDue(at now: ContinuousClock.Instant) -> Bool {
    state.withLock { state in
      guard now >= state.nextDiscovery, !state.isClosed else { return false }
      state.nextDiscovery = now + (isOnDetour ? Self.detourCheck : configuration.discoveryInterval)
      return true
    }
  }

  /// A member named the addresses of all members: they are asked first, then the configured ones.
  /// Others are forgotten.
  func learn(members: [Address]) {
    state.withLock { state in
      let asked =
        state.addresses.isEmpty ? nil : state.addresses[state.position % state.addresses.count]
      state.addresses = []
      state.add(members, limit: addressLimit)
      state.position = asked.flatMap { state.addresses.firstIndex(of: $0) } ?? 0
      state.add(configuration.addresses, limit: addressLimit)
      state.open = state.open.filter { state.addresses.contains($0.key) }
      state.unreached = state.unreached.filter { state.addresses.contains($0.key) }
      state.silent = state.silent.filter { state.addresses.contains($0.key) }
    }
  }

  /// The member answered a request that only a leader answers.
  package func led(_ address: Address) {
    state.withLock { state in
      if state.leader != address { state.leader = address }
      if !state.silent.isEmpty { state.silent[address] = nil }
    }
  }

  /// The member did not answer in time.
  package func unanswered(_ address: Address, over connection: ClientConnection? = nil) {
    let silence = Silence(end: now() + configuration.attemptTimeout, pinged: connection)
    connection?.ping()
    state.withLock { state in
      guard !state.hasReplaced(connection, to: address) else { return }
      state.giveUp(address, isRelayed: configuration.isRelayed)
      state.silent[address] = silence
    }
  }

  /// The member did not answer, or cannot help. Other requests go on waiting for its answer.
  func failed(_ address: Address, over connection: ClientConnection? = nil) {
    state.withLock { state in
      guard !state.hasReplaced(connection, to: address) else { return }
      state.giveUp(address, isRelayed: configuration.isRelayed)
    }
  }

  /// No connection to the member could be made.
  package func unreached(_ address: Address) {
    let end = now() + configuration.attemptTimeout
    state.withLock { $0.unreached[address] = end }
    failed(address)
  }

  /// The server has answered, with a refusal that it will repeat.
  func refused(_ address: Address) {
    state.withLock { $0.silent[address] = nil }
    failed(address)
  }

  /// Whether a member did not answer in time when it was last asked.
  var hasSilent: Bool { state.withLock { !$0.silent.isEmpty } }

  var isClosed: Bool { state.withLock { $0.isClosed } }

  /// Ends all connections; no new ones are made.
  func close() {
    let open = state.withLock { state in
      state.isClosed = true
      defer { state.open = [:] }
      return state.made.compactMap(\.connection)
    }
    for connection in open { connection.close() }
  }
}

extension ReplicaDirectory.State {
  /// The next address, then the others.
  fileprivate var inTurn: some Sequence<Address> {
    addresses.indices.lazy.map { addresses[(position + $0) % addresses.count] }
  }

  fileprivate var nextConnected: ReplicaDirectory.Member? {
    guard let address = leader ?? inTurn.first(where: { _ in true }),
      leader != nil || silent[address] == nil
    else { return nil }
    return open[address].map { (address, $0) }
  }

  fileprivate func isSilent(_ address: Address, at now: ContinuousClock.Instant) -> Bool {
    silent[address]?.lasts(at: now) ?? false
  }

  fileprivate func isOutOfReach(_ address: Address, at now: ContinuousClock.Instant) -> Bool {
    isSilent(address, at: now) || now < unreached[address] ?? now
  }

  /// Whether there is a newer connection, about which a failure of this one says nothing.
  fileprivate func hasReplaced(_ connection: ClientConnection?, to address: Address) -> Bool {
    guard let connection, let newest = open[address] else { return false }
    return newest !== connection
  }

  fileprivate mutating func giveUp(_ address: Address, isRelayed: Bool) {
    if leader == address { leader = nil }
    leave(address)
    // Behind the address of a load balancer, another connection may reach another member.
    if isRelayed || open[address]?.isOpen == false { open[address] = nil }
  }

  fileprivate mutating func leave(_ address: Address) {
    if !addresses.isEmpty, addresses[position % addresses.count] == address { position += 1 }
  }

  fileprivate mutating func add(_ others: [Address], limit: Int) {
    for address in others where addresses.count < limit && !addresses.contains(address) {
      addresses.append(address)
    }
  }
}

// MARK: - Connections

extension ReplicaDirectory {
  /// The connection to a member; connects when there is none.
  ///
  /// - Returns: nil if connecting takes longer. It goes on then, for later requests.
  func connection(to address: Address, within time: Duration) async -> Opened? {
    let (open, opening) = state.withLock { state in
      state.connection(to: address) { Task { await self.open(address) } }
    }
    if let open { return .success(open) }
    guard let opening else { return .failure(.closed) }
    return await FirstOf.wait(atMost: time) { await opening.value }
  }

  /// Replaces the connections that were made with another certificate than the file has now. Each
  /// stays in use until its successor is open, and ends after its last request.
  func followCertificate() async {
    guard case .tls(let files) = configuration.credentials?().security ?? configuration.security,
      let file = files.identity?.certificate
    else { return }
    var failure: String?
    do throws(TLSFault) {
      let newest = try NIOSSLCertificate.all(in: file)[0]
      let outdated = state.withLock { $0.open.filter { $1.isOpen && $1.shown != newest }.keys }
      if !outdated.isEmpty {
        _ = try files.clientContext()
        try files.checkValidity(at: .now)
      }
      for address in outdated {
        if case .failure(let end) = await open(address) { failure = "\(address): \(end)" }
      }
    } catch {
      failure = "\(error)"
    }
    let before = state.withLock { exchange(&$0.certificateFailure, with: failure) }
    guard let failure, failure != before, !isClosed else { return }
    configuration.notice(
      "\(file) has changed, and the previous certificate stays in use: \(failure)")
  }

  private func open(_ address: Address) async -> Opened {
    let opened = await cluster.connect(to: address, among: addresses)
    return state.withLock { state in
      state.keep(to: cluster)
      return state.settle(opened, at: address, of: cluster, limit: addressLimit)
    }
  }
}

extension ReplicaDirectory.State {
  fileprivate mutating func connection(
    to address: Address, open begin: () -> Task<ReplicaDirectory.Opened, Never>
  ) -> (ClientConnection?, Task<ReplicaDirectory.Opened, Never>?) {
    if isClosed { return (nil, nil) }
    if let connection = open[address], connection.isOpen { return (connection, nil) }
    if let task = opening[address] { return (nil, task) }
    let task = begin()
    opening[address] = task
    return (nil, task)
  }

  /// Ends the connections to a group that the client has left: one that hung may answer again.
  fileprivate mutating func keep(to cluster: OwnCluster) {
    for connection in made.compactMap(\.connection) where !cluster.isOwn(connection.welcome) {
      connection.close()
    }
    for (address, connection) in open where !cluster.isOwn(connection.welcome) {
      open[address] = nil
      if leader == address { leader = nil }
    }
  }

  fileprivate mutating func settle(
    _ opened: ReplicaDirectory.Opened, at address: Address, of cluster: OwnCluster, limit: Int
  ) -> ReplicaDirectory.Opened {
    opening[address] = nil
    guard case .success(let connection) = opened else { return opened }
    if isClosed || connection.welcome.cluster != cluster.id {
      connection.close()
      return .failure(.closed)
    }
    add(connection.welcome.peers.compactMap { Address($0.address) }, limit: limit)
    // The next request greets such a member again, and learns which group it has formed.
    guard cluster.isOwn(connection.welcome) else { return opened }
    open[address] = connection
    made = made.filter { $0.connection != nil } + [.init(connection: connection)]
    return opened
  }
}
