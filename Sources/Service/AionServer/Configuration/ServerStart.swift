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

  /// - Parameter listening: The address at which the process will listen.
  init(
    _ configuration: ServerConfiguration, at listening: Address, logger: Logger
  ) async throws(ServerFault) {
    let own = try configuration.ownAddress(at: listening)
    do throws(ClusterError) { try configuration.sharding.check() } catch {
      throw .configuration(error.message)
    }
    book = PeerBook(in: configuration.directory)
    if case .founding(let members) = configuration.beginning {
      for member in members { book.note(member.address, of: member.name.name) }
    }
    if let written = try Self.identity(in: configuration.directory) {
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
    } else if let restored = try await Self.restore(configuration, logger: logger) {
      identity = restored
      beginning = .join
      hasBegun = true
    } else {
      hasBegun = false
      if case .joining = configuration.beginning {
        // Before the group adds a learner.
        try ServerFault.ofLog(configuration.target(setAside: nil).check)
      }
      (identity, beginning) = try await Self.begin(
        configuration, at: listening, book: &book, logger: logger)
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
    if case .founding(let members) = configuration.beginning,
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

  /// The identity for an empty directory. A process that joins gets it from its group.
  static func begin(
    _ configuration: ServerConfiguration, at listening: Address, book: inout PeerBook,
    logger: Logger
  ) async throws(ServerFault) -> (LogIdentity, NodeBeginning) {
    let name = configuration.name.name
    switch configuration.beginning {
    case .alone:
      let cluster = ClusterID(.random(in: 1...UInt128.max))
      return (LogIdentity(cluster: cluster, replica: 1, nodeName: name), .bootstrap([1]))
    case .founding(let members):
      let identities = members.identities()
      guard let own = identities.first(where: { $0.name == name }) else {
        throw .configuration(
          "initial cluster: this process, \(name), is not in it; --name says which one it is")
      }
      return (
        LogIdentity(cluster: members.cluster(), replica: own.replica, nodeName: name),
        .bootstrap(identities.map(\.replica))
      )
    case .joining(let addresses):
      let own = try configuration.ownAddress(at: listening)
      guard !own.isUnspecified else { throw .unreachable(at: own) }
      if let obstacle = configuration.obstacle(at: listening) { throw .configuration(obstacle) }
      let admission = try await Admission.ask(
        configuration, at: addresses, from: own, logger: logger)
      for peer in admission.peers { _ = book.note(peer, from: .others) }
      return (
        LogIdentity(cluster: admission.cluster, replica: admission.replica, nodeName: name), .join
      )
    }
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
