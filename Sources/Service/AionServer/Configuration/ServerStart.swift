import AionCluster
import AionLog
import AionModel
import AionNode
import AionRPC
import Logging

/// The identity with which a process starts: from its directory, or new if the directory is empty.
struct ServerStart {
  var identity: LogIdentity
  var beginning: NodeBeginning
  var peer: PeerIdentity
  var book: PeerBook

  /// Whether the directory had data before.
  var hasBegun: Bool

  /// Whether a running cluster has just admitted the process.
  var hasJoined: Bool { !hasBegun && beginning == .join }

  /// Whether the process begins a cluster only because its directory is empty.
  func bootstrapsUnasked(_ configuration: ServerConfiguration) -> Bool {
    !hasBegun && !hasJoined && !configuration.isNewCluster
  }

  /// Why an initial member must not bootstrap a cluster, and where it asks for admission instead.
  struct Rejoining {
    var addresses: [Address]
    /// What to do if no cluster answers.
    var advice: String
  }

  /// - Parameters:
  ///   - reserved: The address at which the process will listen.
  ///   - rejoining: Only for a directory that is empty, or whose log the caller knows to be.
  ///   - report: Gets each reason why the process waits for admission.
  init(
    _ configuration: ServerConfiguration, at reserved: ReservedAddress, rejoining: Rejoining?,
    logger: Logger, report: @escaping (String) -> Void
  ) async throws(ServerFault) {
    if let reason = StopNote(in: configuration.directory).reason { throw .configuration(reason) }
    let listening = reserved.address
    let own = try configuration.ownAddress(at: listening)
    do throws(ClusterError) { try configuration.sharding.check() } catch {
      throw .configuration(error.message)
    }
    book = PeerBook(in: configuration.directory)
    if case .founding(let members) = configuration.beginning {
      for member in members { book.note(member.address, of: member.name.name) }
    }
    if rejoining == nil, let written = try Self.identity(in: configuration.directory) {
      guard written.nodeName == configuration.name.name else {
        throw .directory(.otherNode(found: written.nodeName, expected: configuration.name.name))
      }
      identity = written
      // This has no effect on a directory with data.
      beginning = .join
      hasBegun = true
      if configuration.restore != nil {
        logger.warning(
          "the data directory is not empty, so nothing is restored into it",
          metadata: ["directory": "\(configuration.directory)"])
      }
    } else if rejoining == nil, let restored = try await Self.restore(configuration, logger: logger)
    {
      identity = restored
      beginning = .join
      hasBegun = true
    } else {
      hasBegun = false
      let admission = try await Self.admission(
        configuration, at: reserved, rejoining: rejoining, logger: logger, report: report)
      if let admission {
        try ServerFault.ofLog(configuration.target(setAside: nil).clearUnused)
        identity = configuration.identity(by: admission, notingIn: &book)
        beginning = .join
      } else {
        (identity, beginning) = try configuration.founding()
      }
    }
    peer = PeerIdentity(
      replica: identity.replica, name: identity.nodeName,
      address: own.isUnspecified ? "" : "\(own)")
    if own.isUnspecified {
      logger.warning(
        "other members cannot reach this process at its address; set --advertise HOST:PORT",
        metadata: ["address": "\(own)"])
    }
    if let obstacle = configuration.obstacle(at: listening) { logger.warning("\(obstacle)") }
    // The initial IDs of the founders. They may be wrong for a group whose members were replaced.
    if case .founding(let members) = configuration.beginning, !hasJoined,
      !ReplicatedControlPlane.hasNoFellowFounders(at: configuration.directory)
    {
      for member in members.identities() where member.replica != identity.replica {
        _ = book.note(member, from: .others)
      }
    }
  }

  static func identity(in directory: String) throws(ServerFault) -> LogIdentity? {
    do throws(NodeFault) {
      return try ReplicatedControlPlane.identity(at: directory)
    } catch {
      throw .directory(error)
    }
  }

  /// Founds the group from a backup, if one is given.
  ///
  /// - Throws: Also if the directory is empty although it must exist.
  private static func restore(
    _ configuration: ServerConfiguration, logger: Logger
  ) async throws(ServerFault) -> LogIdentity? {
    guard let source = configuration.restore else {
      if Restoration.isInterrupted(at: configuration.directory) {
        throw .configuration(
          "\(configuration.directory): restoring a backup was interrupted; run aiond restore "
            + "again, or start again with --restore")
      }
      guard configuration.storage.mustExist else { return nil }
      throw .configuration(
        "\(configuration.directory): there is no data here, and --must-exist is given; is the "
          + "disk mounted? To begin a new data directory, run aiond join, aiond restore or aiond "
          + "bootstrap")
    }
    guard !configuration.storage.mustExist else {
      throw .configuration(
        "\(configuration.directory): there is no data here, and --must-exist is given, so nothing "
          + "is restored; is the disk mounted? To restore \(source), run aiond restore, or "
          + "start once without --must-exist")
    }
    guard case .alone = configuration.beginning else {
      throw .configuration(
        "--restore makes a group of one; let the other members --join it, with empty directories. "
          + "aiond restore works with these settings as they are")
    }
    var identity = LogIdentity(
      cluster: ClusterID(.random(in: 1...UInt128.max)), replica: 1,
      nodeName: configuration.name.name)
    logger.info("restoring", metadata: ["from": "\(source)"])
    do throws(ClusterError) {
      var restoration = Restoration(path: configuration.directory, identity: identity)
      restoration.trustsClock = configuration.trustsClock
      let report = try await restoration.run(from: source)
      identity.cluster = report.cluster
      logger.notice(report)
    } catch {
      throw .configuration("nothing was restored: \(error)")
    }
    return identity
  }

  /// Has a running cluster admit a process without data.
  ///
  /// - Returns: Nil if the process bootstraps a cluster instead. An initial member also does that
  ///   while its cluster has no leader, so that its start does not wait for other processes. The
  ///   others then refuse it, and it starts again with `rejoining`.
  private static func admission(
    _ configuration: ServerConfiguration, at reserved: ReservedAddress, rejoining: Rejoining?,
    logger: Logger, report: @escaping (String) -> Void
  ) async throws(ServerFault) -> Admission? {
    func applicant(at addresses: [Address]) throws(ServerFault) -> Applicant {
      // Before the cluster adds a learner.
      try ServerFault.ofLog(configuration.target(setAside: nil).check)
      var applicant = try configuration.applicant(
        from: reserved.address, at: addresses, logger: logger)
      applicant.report = report
      applicant.stopNote = StopNote(in: configuration.directory)
      return applicant
    }
    if let rejoining {
      return try await applicant(at: rejoining.addresses).ask(advice: rejoining.advice)
    }
    if case .joining(let addresses) = configuration.beginning {
      return try await applicant(at: addresses).ask()
    }
    // A process that is missing from its own list gets that error, whoever runs.
    _ = try configuration.founding()
    guard !configuration.namedMembers.isEmpty else {
      guard let address = try await configuration.formerCluster(calling: reserved) else {
        return nil
      }
      logger.warning("the cluster exists, and this member has lost its data directory; it rejoins")
      return try await applicant(at: [address]).ask()
    }
    let running = await configuration.sightings().map(\.address)
    return running.isEmpty ? nil : try await applicant(at: running).askIfLed()
  }

  func replicaConfiguration(_ configuration: ServerConfiguration) -> ReplicaConfiguration {
    var replica = ReplicaConfiguration(
      identity: identity, beginning: beginning, storage: configuration.storage,
      tick: configuration.tick, electionTicks: configuration.electionTicks,
      commitDelay: configuration.commitDelay)
    replica.isMoved = configuration.isMoved
    replica.storage.sharding = configuration.sharding
    return replica
  }
}

extension ServerConfiguration {
  /// The identity of an initial member of a new cluster, or of its only one.
  func founding() throws(ServerFault) -> (LogIdentity, NodeBeginning) {
    guard case .founding(let members) = beginning else {
      let cluster = ClusterID(.random(in: 1...UInt128.max))
      return (LogIdentity(cluster: cluster, replica: 1, nodeName: name.name), .bootstrap([1]))
    }
    let identities = members.identities()
    guard let own = identities.first(where: { $0.name == name.name }) else {
      throw .configuration(
        "initial cluster: this process, \(name), is not in it; --name says which one it is")
    }
    return (
      LogIdentity(cluster: members.cluster(), replica: own.replica, nodeName: name.name),
      .bootstrap(identities.map(\.replica))
    )
  }

  /// - Throws: If the members could not reach this process.
  func applicant(
    from listening: Address, at addresses: [Address], logger: Logger
  ) throws(ServerFault) -> Applicant {
    let own = statedAddress(at: listening)
    guard !own.isUnspecified, own.port != 0 else { throw .unreachable(at: own) }
    if own == listening, advertise == nil,
      let obstacle = network.obstacle(to: listening, from: addresses)
    {
      throw .configuration(obstacle)
    }
    return Applicant(self, from: own, at: addresses, logger: logger)
  }

  func identity(by admission: Admission, notingIn book: inout PeerBook) -> LogIdentity {
    // The former member has this address, and must not be dialled.
    for peer in admission.peers where peer.name != name.name { _ = book.note(peer, from: .others) }
    return LogIdentity(cluster: admission.cluster, replica: admission.replica, nodeName: name.name)
  }

  /// The address that the running member tells the others, and by which the leader knows it. An
  /// initial member that listens at all addresses takes its address from the list.
  func statedAddress(at listening: Address) -> Address {
    advertise ?? (listening.isUnspecified ? addressAmongFounders : nil) ?? listening
  }

  /// How a member finds its cluster again, after it has lost its data directory.
  enum Rejoining { case byItsSettings, onlyIfCalled, byCommand }

  var rejoining: Rejoining {
    storage.mustExist ? .byCommand : namedMembers.isEmpty ? .onlyIfCalled : .byItsSettings
  }

  /// The address at which other members reach this process.
  func ownAddress(at listening: Address) throws(ServerFault) -> Address {
    let own = advertise ?? addressAmongFounders ?? listening
    try checkAddresses(own: own)
    return own
  }

  func target(setAside request: SetAside?) -> TargetDirectory {
    TargetDirectory(directory, request: request, allowsMissingLocks: storage.allowsMissingLocks)
  }

  var addressAmongFounders: Address? {
    guard case .founding(let members) = beginning else { return nil }
    return members.first { $0.name == name }?.address
  }

  /// The addresses of other members in `--initial-cluster` or `--join`.
  var namedMembers: [Address] {
    GroupFlags(beginning).searched(by: name.name, hasBegun: true) ?? []
  }

  /// Checks the addresses that would be written into the log.
  private func checkAddresses(own: Address) throws(ServerFault) {
    let founders =
      if case .founding(let members) = beginning { members.map(\.address) } else { [own] }
    guard founders.count <= GroupRecord.maximumMembers else {
      throw .configuration(
        "initial cluster: a group has at most \(GroupRecord.maximumMembers) members")
    }
    do throws(ClusterError) {
      for address in founders + [own] { try GroupRecord.Contact.check(address: "\(address)") }
    } catch {
      throw .configuration("\(error.message); correct --advertise, --listen or --initial-cluster")
    }
  }

  /// The reason why members that the flags name cannot reach the address at which this process
  /// listens. With `--advertise`, something else may forward connections to it.
  fileprivate func obstacle(at listening: Address) -> String? {
    advertise == nil ? network.obstacle(to: listening, from: namedMembers) : nil
  }
}
