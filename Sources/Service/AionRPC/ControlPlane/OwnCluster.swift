import AionMetadata
import AionModel
import AionPlane
import Synchronization

/// The cluster that a client keeps to. Addresses outlive members: another cluster may listen there
/// later, and its sessions and databases have the same numbers.
final class OwnCluster: Sendable {
  private struct State {
    var id: ClusterID?
    var founding = KnownFounding()
    /// The servers of other clusters that were reported, so that each is reported once.
    var reported: [Address: ClusterID] = [:]
    /// Where another cluster was met since `takeStranger`, and when that last gave one.
    var stranger: (address: Address?, taken: ContinuousClock.Instant?)
    var greeting: Task<ClusterError?, Never>?
  }

  private let configuration: RemoteConfiguration
  private let state: Mutex<State>

  init(_ configuration: RemoteConfiguration) {
    self.configuration = configuration
    state = Mutex(State(id: configuration.cluster ?? configuration.remembered?.cluster))
  }

  /// Nil until a server has welcomed the client.
  var id: ClusterID? { state.withLock { $0.id } }

  var founding: KnownFounding { state.withLock { $0.founding } }
  var era: Era { state.withLock { $0.founding.era } }
  var log: LogOfClient { state.withLock { LogOfClient(cluster: $0.id, era: $0.founding.era) } }

  @discardableResult
  func withFounding<Answer: Sendable>(_ body: (inout KnownFounding) -> Answer) -> Answer {
    state.withLock { body(&$0.founding) }
  }

  /// Whether the server is known to be a member of the client's group.
  func isOwn(_ welcome: Welcome) -> Bool {
    state.withLock { $0.id == welcome.cluster && $0.founding.isOwn(welcome.founding) }
  }

  /// Why a request must not go to the group that the client has now.
  ///
  /// Ask after choosing the connection. If the client moves later, that connection still leads to
  /// the old group.
  func refusal(of request: some GroupRequest) -> ClusterError? {
    if let refusal = request.refusal(inEra: { era }) { return refusal }
    return request.isOfSession ? LogOfClient.required?.refusal(after: log) : nil
  }

  /// Connects to a server of this cluster, or of its successor. The connection may lead to a member
  /// that has no group yet, and is then not `isOwn`.
  ///
  /// - Parameter members: The addresses at which members of this cluster may be.
  func connect(to address: Address, among members: [Address]) async -> ReplicaDirectory.Opened {
    let opened = await connectToCluster(at: address, among: members)
    guard case .success(let connection) = opened, !learn(from: connection.welcome),
      connection.welcome.founding?.isFormed == true,
      await !moves(toFoundingOf: connection.welcome, at: address, among: members)
    else { return opened }
    connection.close()
    return .failure(.network(Self.otherFounding))
  }

  private func connectToCluster(
    at address: Address, among members: [Address]
  ) async -> ReplicaDirectory.Opened {
    let opened = await greet(address, as: id)
    let found: ClusterID
    switch opened {
    case .success(let connection):
      found = connection.welcome.cluster
      // Another connection may have met a cluster meanwhile.
      if keep(found) == found { return opened }
      connection.close()
    case .failure(.refused(.cluster(_, let other))): found = other
    case .failure: return opened
    }
    let own = keep(found)
    if configuration.cluster == nil, found.wasRestored(from: own),
      await !isAnswering(own, at: members)
    {
      move(from: own, to: found, at: address)
    }
    if id == found { return await greet(address, as: found) }
    state.withLock { $0.stranger.address = address }
    report(found, at: address, insteadOf: own)
    return .failure(.refused(.cluster(asked: own, found: found)))
  }

  /// Well below the time for which a leader remembers a stray host.
  private static let strangerPause = Duration.seconds(10)

  /// The address at which another cluster has answered last.
  func takeStranger(at now: ContinuousClock.Instant) -> Address? {
    state.withLock { state in
      guard let address = state.stranger.address,
        state.stranger.taken.map({ now - $0 >= Self.strangerPause }) ?? true
      else { return nil }
      state.stranger = (nil, now)
      return address
    }
  }

  /// - Returns: The client's cluster: this one, if it is the first.
  private func keep(_ met: ClusterID) -> ClusterID {
    state.withLock { state in
      if state.id == nil { state.id = met }
      return state.id ?? met
    }
  }

  private func isAnswering(_ cluster: ClusterID, at addresses: [Address]) async -> Bool {
    await greetMembers(of: cluster, at: addresses).contains {
      switch $0 {
      case .refused(.cluster), .refused(.addressee): false
      // A server that refuses the client for another reason may be a member.
      case .welcomed, .refused: true
      case .silent: false
      }
    }
  }

  private func greetMembers(of cluster: ClusterID, at addresses: [Address]) async -> [Greeting] {
    let known = Set(addresses + (configuration.remembered?.members ?? []))
    // A load balancer may choose another server for each connection.
    let all = known.flatMap { repeatElement($0, count: configuration.isRelayed ? 16 : 1) }
    return await greet(all, as: cluster, within: configuration.attemptTimeout)
  }

  private func move(from old: ClusterID, to restored: ClusterID, at address: Address) {
    let isFirst = state.withLock { state in
      guard state.id == old else { return false }
      state.id = restored
      state.founding.moveToRestored()
      return true
    }
    guard isFirst else { return }
    configuration.notice(
      "no member of cluster \(old) answers; going on with cluster \(restored) at \(address), which "
        + "was restored from it and may lack its last writes")
  }

  private func report(_ other: ClusterID, at address: Address, insteadOf own: ClusterID) {
    guard isNews(other, at: address) else { return }
    configuration.notice(
      "passing over \(address): it belongs to cluster \(other), not to \(own)"
        + (other.wasRestored(from: own) ? ", from which it was restored" : ""))
  }

  private func isNews(_ other: ClusterID, at address: Address) -> Bool {
    state.withLock { $0.reported.updateValue(other, forKey: address) != other }
  }
}

// MARK: - Another log under the same id

extension OwnCluster {
  private static let otherFounding =
    "it belongs to another bootstrap of this cluster, and a member of the client's own still runs"

  /// - Returns: As `isOwn`.
  @discardableResult
  private func learn(from welcome: Welcome) -> Bool {
    state.withLock { state in
      guard state.id == welcome.cluster else { return false }
      if let met = welcome.founding { state.founding.learn(met) }
      return state.founding.isOwn(welcome.founding)
    }
  }

  /// As after a restore, the client moves only if no member of its own founding answers.
  private func moves(
    toFoundingOf welcome: Welcome, at address: Address, among members: [Address]
  ) async -> Bool {
    // A member that had no group when the client met it may know the others by now.
    let own = await greetMembers(of: welcome.cluster, at: members).compactMap { greeting in
      if case .welcomed(let other) = greeting, learn(from: other) { other.founding } else { nil }
    }
    if learn(from: welcome) { return true }
    guard !own.contains(where: \.isFormed) else {
      let notice = "passing over \(address): \(Self.otherFounding)"
      if isNews(welcome.cluster, at: address) { configuration.notice(notice) }
      return false
    }
    let isNewEra = state.withLock { state in
      guard state.id == welcome.cluster, let met = welcome.founding, !state.founding.isOwn(met)
      else { return false }
      let wasEmpty = !own.isEmpty && state.founding.marks?.isFormed == false
      state.founding.move(to: met, wasEmpty: wasEmpty)
      return !wasEmpty
    }
    guard isNewEra else { return true }
    configuration.notice(
      "cluster \(welcome.cluster) was bootstrapped again; going on with the new group at "
        + "\(address)")
    return true
  }

  /// Begins a new era, because a leader has confirmed a log that ends before what was seen.
  ///
  /// - Parameter known: What the client knew before it asked that leader.
  func noteEndOfLog(_ end: LogIndex, after known: KnownFounding) {
    let isNewEra = withFounding { founding in
      guard founding.era == known.era, end < known.highest else { return false }
      founding.beginEra()
      return true
    }
    guard isNewEra else { return }
    configuration.notice(
      "the cluster's log ends at entry \(end), and had reached \(known.highest): it was rolled "
        + "back or bootstrapped again; going on without the lost writes")
  }
}

// MARK: - Greeting

extension OwnCluster {
  /// A server's answer to a hello.
  private enum Greeting: Sendable {
    case welcomed(Welcome)
    case refused(HelloRefusal)
    case silent
  }

  /// The refusal for a write if the configured servers belong to different clusters, and nothing
  /// says which one is meant. The servers are asked once.
  func disagreement() async -> ClusterError? {
    guard configuration.cluster == nil, configuration.remembered == nil,
      Set(configuration.addresses).count > 1
    else { return nil }
    let greeting = state.withLock { state in
      let greeting = state.greeting ?? Task { await self.compareServers() }
      state.greeting = greeting
      return greeting
    }
    return await greeting.value
  }

  private func compareServers() async -> ClusterError? {
    let addresses = configuration.addresses
    let moment = min(configuration.attemptTimeout / 2, .seconds(2))
    let met = zip(addresses, await greet(addresses, as: nil, within: moment)).compactMap {
      if case .welcomed(let met) = $1 { (address: $0, cluster: met.cluster) } else { nil }
    }
    guard let first = met.first?.cluster else { return nil }
    // A server that was too slow for this greeting must not get the write either.
    let own = keep(first)
    guard met.contains(where: { $0.cluster != own }) else { return nil }
    return .other(
      sqlState: "55000",  // object_not_in_prerequisite_state
      message: "the servers belong to different clusters ("
        + met.map { "\($0.address) to \($0.cluster)" }.joined(separator: ", ")
        + "), so nothing is changed; name the servers of one. If a backup was restored on each, "
        + "see which has the newest writes, stop the others, and run aiond join --set-aside there")
  }

  /// Asks all at the same time, and keeps no connection. The answers are in the order of the
  /// addresses.
  private func greet(
    _ addresses: [Address], as cluster: ClusterID?, within time: Duration
  ) async -> [Greeting] {
    await withTaskGroup { tasks in
      for (place, address) in addresses.enumerated() {
        tasks.addTask {
          let opened = await FirstOf.wait(atMost: time) { await self.greet(address, as: cluster) }
          switch opened {
          case .success(let connection):
            return (place, Greeting.welcomed(connection.welcome))
          case .failure(.refused(let refusal)): return (place, .refused(refusal))
          case .failure(.tls(let reason)): return (place, .refused(.unauthenticated(reason)))
          case .failure, nil: return (place, .silent)
          }
        }
      }
      return await tasks.reduce(into: []) { $0.append($1) }.sorted { $0.0 < $1.0 }.map(\.1)
    }
  }

  private func greet(_ address: Address, as cluster: ClusterID?) async -> ReplicaDirectory.Opened {
    let ofMember = configuration.credentials?()
    let local = configuration.ownMember.flatMap { $0.advertised == address ? $0.local : nil }
    do throws(ConnectionEnd) {
      guard let ofMember else {
        return .success(
          try await ClientConnection.open(
            to: local ?? address, isOwnProcess: local != nil, cluster: cluster, addressee: nil,
            as: configuration.name, token: configuration.token, security: configuration.security,
            checksUser: false, limits: configuration.limits))
      }
      return .success(
        try await ClientConnection.open(
          to: local ?? address, isOwnProcess: local != nil, cluster: cluster, addressee: nil,
          as: configuration.name, showing: ofMember, limits: configuration.limits))
    } catch {
      return .failure(error)
    }
  }
}
