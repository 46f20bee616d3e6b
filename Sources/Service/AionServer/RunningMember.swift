import AionCluster
import AionLog
import AionModel
import AionNode
import AionRPC
import Logging
import Synchronization

/// A member with one identity, from the opening of its directory until it closes: its log, its
/// listeners and its background tasks. `MemberServer` documents the parts that it makes public.
final class RunningMember: Sendable {
  let client: RemoteControlPlane
  let member: ReplicatedControlPlane
  let switchboard: Switchboard
  let renewal: Renewal
  let endpoint: Endpoint
  let pages: (any Door)?
  let postgres: (any PostgresDoor)?
  let api: (any APIDoor)?
  /// Whether it may find out that its cluster runs without this directory.
  let mayBeSuperseded: Bool
  private let loop: ReplicaLoop
  /// Background tasks: promotion to voter, search for the group, upgrades, and the care for nodes
  /// and shards.
  private let tasks: [Task<Void, Never>]
  private let logger: Logger

  private init(
    _ opened: Opened, _ configuration: ServerConfiguration, plane: ReplicatedControlPlane,
    endpoint: Endpoint, _ listeners: Listeners,
    tasks: [Task<Void, Never>], logger: Logger
  ) {
    member = plane
    mayBeSuperseded = opened.isOnProbation || !plane.status().isIntroduced
    client = opened.switchboard.ownClient(
      of: plane, configuration, at: endpoint.address, logger: logger)
    self.endpoint = endpoint
    pages = listeners.pages
    (postgres, api) = (listeners.postgres, listeners.api)
    opened.switchboard.memberStatuses.attach(client)
    opened.switchboard.relay.attach(ownClient: client)
    renewal = Renewal(
      files: listeners.credentials, configuration: configuration, endpoint: endpoint,
      doors: ([listeners.pages, listeners.postgres, listeners.api] as [(any Door)?]).compactMap(
        \.self), switchboard: opened.switchboard,
      logger: logger)
    self.tasks = tasks + [Task { [renewal] in await renewal.followFiles() }]
    self.logger = logger
    switchboard = opened.switchboard
    loop = opened.loop
  }

  private struct Opened {
    var switchboard: Switchboard
    var loop: ReplicaLoop
    var isOnProbation: Bool
  }

  /// - Throws: `ServerFault`; nothing is left running then.
  static func start(
    _ configuration: ServerConfiguration, rejoining: ServerStart.Rejoining? = nil, fate: MemberFate,
    logger: Logger
  ) async throws(ServerFault) -> RunningMember {
    let running = try await openAll(configuration, rejoining, fate, logger)
    guard running.switchboard.awaitsJoins.load(ordering: .relaxed) else { return running }
    // Of two restored members that start together, only one that listens is sure to be seen.
    do throws(ServerFault) {
      try await configuration.refuseLoneDirectory(
        of: running.member, at: running.switchboard.identity.address)
      return running
    } catch {
      await running.close()
      throw error
    }
  }

  private static func openAll(
    _ configuration: ServerConfiguration, _ rejoining: ServerStart.Rejoining?, _ fate: MemberFate,
    _ logger: Logger
  ) async throws(ServerFault) -> RunningMember {
    let credentials = CredentialFiles(configuration.security, configuration.policy)
    let certificate = try OwnCertificate(configuration)
    certificate?.check(at: .now, logger: logger)
    try configuration.checkAccess()
    configuration.warnOfAccess(to: logger)
    let starting = StartingPages(logger: logger)
    let pages = try await configuration.pageServer { starting.page(at: $0) }
    var postgres: (any PostgresDoor)?
    var api: (any APIDoor)?
    do throws(ServerFault) {
      api = try await configuration.apiServer(logger: logger)
      postgres = try await configuration.postgresServer(logger: logger)
      let address: ReservedAddress
      do throws(ListenFault) {
        address = try ReservedAddress(
          configuration.listen, security: configuration.security, policy: configuration.policy)
      } catch {
        throw .listen(error)
      }
      let listeners = Listeners(
        address: address, starting: starting, credentials: credentials, pages: pages,
        postgres: postgres, api: api)
      return try await open(configuration, rejoining, certificate, listeners, fate, logger)
    } catch {
      await api?.close()
      await postgres?.close()
      await pages?.close()
      throw error
    }
  }

  /// The addresses and servers that are open while the process starts.
  private struct Listeners {
    var address: ReservedAddress
    var starting: StartingPages
    var credentials: CredentialFiles
    var pages: (any Door)?
    var postgres: (any PostgresDoor)?
    var api: (any APIDoor)?
  }

  private static func open(
    _ configuration: ServerConfiguration, _ rejoining: ServerStart.Rejoining?,
    _ certificate: OwnCertificate?, _ listeners: Listeners, _ fate: MemberFate, _ logger: Logger
  ) async throws(ServerFault) -> RunningMember {
    let start = try await ServerStart(
      configuration, at: listeners.address, rejoining: rejoining, logger: logger,
      report: listeners.starting.note(waitingBecause:))
    let switchboard = switchboard(for: start, configuration, listeners, fate, logger)
    let loop = ReplicaLoop()
    let plane: ReplicatedControlPlane
    do throws(NodeFault) {
      plane = try await ReplicatedControlPlane.open(
        at: configuration.directory, configuration: start.replicaConfiguration(configuration),
        delegate: switchboard, on: loop, progress: { listeners.starting.note($0) })
    } catch {
      await loop.close()
      let fault = configuration.fault(ofOpening: error)
      // Backups beside an empty directory forbid only a bootstrap.
      guard error.isEmptyBesideBackups, configuration.rejoining == .byItsSettings else {
        throw fault
      }
      let rejoining = ServerStart.Rejoining(
        addresses: configuration.namedMembers, advice: "\(fault)")
      return try await open(configuration, rejoining, certificate, listeners, fate, logger)
    }
    logger.notice(
      plane.recoveryReport, hasBegun: start.hasBegun, at: configuration.directory,
      plane.status().storage)
    if start.hasJoined {
      // The log does not have the address of a member that does not state one.
      start.book.save(in: configuration.directory)
    }
    switchboard.reloads.note(certificate?.expiry)
    let opened = Opened(
      switchboard: switchboard, loop: loop, isOnProbation: start.bootstrapsUnasked(configuration))
    do throws(ServerFault) {
      if start.hasBegun {
        let isAlone = try await configuration.refuseLoneDirectory(of: plane, at: start.peer.address)
        switchboard.awaitsJoins.store(isAlone, ordering: .relaxed)
        if let warning = configuration.warningOfOtherFounding(of: plane) {
          logger.warning("\(warning)")
        }
      }
      switchboard.attach(plane)
      return try await listen(opened, plane, start, listeners, configuration, logger)
    } catch {
      switchboard.detach()
      await switchboard.closeFiles()
      await plane.close()
      await loop.close()
      throw error
    }
  }

  private static func switchboard(
    for start: ServerStart, _ configuration: ServerConfiguration, _ listeners: Listeners,
    _ fate: MemberFate, _ logger: Logger
  ) -> Switchboard {
    let watch = NodeWatch(configuration, logger: logger)
    return Switchboard(
      start.peer, of: start.identity.cluster, in: configuration.directory, book: start.book,
      watch: watch, settings: PeerSettings(configuration),
      relay: LeaderRelay(configuration, of: start.identity.cluster, logger: logger),
      replication: ReplicationRecord(configuration.sharding, watch),
      followers: { [weak postgres = listeners.postgres] in postgres?.streams },
      outerFacts: { [weak api = listeners.api, zone = configuration.zone] in
        MemberFacts(zone: zone, nodeExpiries: api?.nodeExpiries ?? [:])
      },
      watcherLimit: configuration.watchers, fate: fate, rejoining: configuration.rejoining,
      logger: logger)
  }

  private static func listen(
    _ opened: Opened, _ plane: ReplicatedControlPlane, _ start: ServerStart, _ listeners: Listeners,
    _ configuration: ServerConfiguration, _ logger: Logger
  ) async throws(ServerFault) -> RunningMember {
    let switchboard = opened.switchboard
    let founding = FoundingLevel(configuration, start, switchboard: switchboard, logger: logger)
    await founding?.raiseIfAlone()
    let endpoint: Endpoint
    do throws(ListenFault) {
      var setup = configuration.endpointSetup(for: plane, on: opened.loop)
      setup.reserved = listeners.address
      setup.notReached = { [weak switchboard] in switchboard?.notReached($0, because: $1) }
      endpoint = try await Endpoint.start(setup, for: switchboard)
    } catch {
      throw .listen(error)
    }
    let stated = configuration.statedAddress(at: endpoint.address)
    switchboard.attach(endpoint, address: stated.isUnspecified ? "" : "\(stated)")
    let source = ServerPages(
      switchboard: switchboard, postgres: listeners.postgres, api: listeners.api)
    listeners.starting.hand(over: { source.page(at: $0) })
    for door in [listeners.postgres, listeners.api] {
      door?.serve(ReplicaService(switchboard: switchboard))
    }
    logger.info(
      "listening",
      metadata: [
        "address": "\(endpoint.address)",
        "pages": "\(listeners.pages?.address.description ?? "none")",
        "postgres": "\(listeners.postgres?.address.description ?? "none")",
        "api": "\(listeners.api?.address.description ?? "none")",
        "cluster": "\(start.identity.cluster)", "replica": "\(start.identity.replica)",
        "name": "\(start.identity.nodeName)",
      ])
    let promotion = Promotion(
      configuration: configuration, switchboard: switchboard, logger: logger)
    let search = PeerSearch.task(configuration, start, switchboard: switchboard, logger: logger)
    let upgrade = Upgrade.task(configuration.upgrade, switchboard: switchboard, logger: logger)
    return RunningMember(
      opened, configuration, plane: plane, endpoint: endpoint, listeners,
      tasks: [
        Task { await founding?.run() },
        Task {
          await switchboard.formerCluster.run(
            for: switchboard, isOnProbation: opened.isOnProbation, limits: configuration.limits)
        },
        Task { if await configuration.isFoundingOver(for: plane) { switchboard.supersede() } },
        search, upgrade, Task { await promotion.run() },
        Task { await switchboard.watch.run(on: switchboard) },
        Task { await switchboard.pulse.run(plane) },
        Task { await switchboard.pins.run { plane.snapshot() } },
        configuration.metrics.map { factory in
          Task { await MetricsReporter.run(source, to: factory) }
        },
        Task { await switchboard.reloads.watchExpiry(logger: logger) },
        Task { await switchboard.learnLastBackup() },
        Task { await switchboard.demandTokensInTime() },
        Task { await AddressWatch(switchboard: switchboard, logger: logger).run() },
      ].compactMap { $0 }, logger: logger)
  }

  /// Call it only once.
  func close() async {
    // Without a majority the session stays, and is dropped when there are too many.
    await client.within(.seconds(1)).close()
    switchboard.leave()
    for task in tasks { task.cancel() }
    logger.info("shutting down")
    await postgres?.close()
    await switchboard.watch.standbys?.rest()
    await switchboard.closeFiles()
    await member.close()
    await switchboard.relay.close()
    // Let requests finish whose answers are ready. The loop is bounded because a task may wait for
    // a slow client.
    for _ in 0..<1_000 where switchboard.serving > 0 { await Task.yield() }
    await api?.close()
    switchboard.detach()
    await endpoint.close()
    await loop.close()
    await pages?.close()
    logger.info("closed")
  }
}

extension ServerConfiguration {
  fileprivate func endpointSetup(
    for plane: ReplicatedControlPlane, on loop: ReplicaLoop
  ) -> Endpoint.Setup {
    var setup = Endpoint.Setup(address: listen)
    setup.threads = connectionThreads
    setup.peerLoop = loop.loop
    setup.security = security
    setup.policy = policy
    // `Renewal` follows the files for all listeners at once.
    setup.reloadInterval = nil
    setup.limits = limits
    // These closures must not keep a closed control plane alive.
    setup.dropped = { [weak plane] in plane?.peerUnreachable($0) }
    setup.lost = { [weak plane] in plane?.peerLost($0) }
    return setup
  }
}
