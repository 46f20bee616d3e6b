#if HTTP
  import AionPlane
  import AionCluster
  import AionHTTP
  import AionModel
  import AionPlacement
  import AionRPC
  import Logging
  import Synchronization

  /// The server of the HTTP interface and the console.
  final class APIListener: APIDoor {
    private let server: APIServer

    init(
      at address: Address, _ configuration: ServerConfiguration, logger: Logger
    ) async throws(ServerFault) {
      var setup = APIServer.Setup(
        address: address, security: configuration.security, policy: configuration.policy)
      setup.hosts =
        configuration.apiHosts
        + [configuration.advertise?.host, configuration.listen.host].compactMap(\.self)
      setup.connections = configuration.apiConnections
      let throttle = Mutex(LogThrottle(interval: .seconds(10)))
      setup.loginFailed = { address, reason in
        guard let suppressed = throttle.withLock({ $0.pass(at: .now) }) else { return }
        var metadata: Logger.Metadata = ["from": "\(address)", "reason": "\(reason)"]
        if suppressed > 0 { metadata["before"] = "\(suppressed) more" }
        logger.warning("refused a login to the HTTP interface", metadata: metadata)
      }
      do throws(ListenFault) { server = try await APIServer(setup) } catch {
        throw .listen(error)
      }
    }

    var address: Address { server.address }
    var nodeExpiries: [String: CertificateLife] { server.nodeExpiries }

    func serve(_ service: ReplicaService) { server.serve(service) }
    func close() async { await server.close() }

    func addMetrics(to metrics: inout MetricsPage, of _: LogIndex) {
      let answers = "aion_http_requests_total"
      metrics.page.family(
        answers, .counter, "Answers of the HTTP interface, by status code; 401 is a failed login.")
      for (status, count) in server.meters.answers {
        metrics.page.sample(answers, [("code", "\(status)")], count)
      }
      let latency = "aion_http_request_seconds"
      metrics.page.family(latency, .histogram, "Latency of the HTTP interface, by operation.")
      for (name, counts) in server.latencies.sorted(by: { $0.key < $1.key }) {
        metrics.page.samples(latency, [("operation", name)], counts)
      }
      metrics.page.single(
        "aion_http_connections", .gauge, "Open connections to the HTTP interface.",
        server.meters.connections)
      metrics.page.single(
        "aion_http_waiting_requests", .gauge, "Requests that wait for changes or for assignments.",
        server.waitingRequests)
      metrics.page.single(
        "aion_http_evicted_connections_total", .counter,
        "Idle or stalled connections that were closed for new ones.", server.meters.evictions.value)
    }

    func renew(_ security: TransportSecurity, _ policy: AccessPolicy) throws(ServerFault) {
      do throws(TLSFault) { try server.renew(security, policy) } catch {
        throw .listen(.tls(error))
      }
    }
  }

  extension ReplicaService: APISource {
    var logName: LogName {
      LogName(of: cluster, incarnations: switchboard.plane?.firstIncarnations ?? [])
    }

    func propose(
      _ batch: CommandBatch, for client: ClientIdentity
    ) async throws(ClusterError) -> Applied {
      let signed = try batch.signed(by: client)
      return try await atLeader(Operation.propose(batch), for: client) { () throws(ClusterError) in
        try await propose(signed)
      } read: { answer, _ in
        if case .applied(let applied) = answer { applied } else { nil }
      }
    }

    func askLeader<Asked: LeaderRequest>(
      _ request: Asked, for client: ClientIdentity, within limit: Duration
    ) async throws(ClusterError) -> Asked.Answer {
      try await atLeader(request, for: client, within: limit) { () throws(ClusterError) in
        try await request.answer(by: self, for: client)
      } read: { end, pages in
        Asked.answer(from: pages, end: end)
      }
    }

    func view(
      _ target: String, within limit: Duration, for client: ClientIdentity
    ) async -> ConsoleView {
      if switchboard.leadership.role != .leader,
        let (end, pages) = await switchboard.relay(
          ViewRequest(target), by: client.origin.author, within: limit),
        let view = ViewRequest.answer(from: pages, end: end)
      {
        return view
      }
      return await withTaskExecutorPreference(BulkExecutor.shared) {
        await Console.view(target, of: self)
      }
    }

    /// Does the work here if this member leads, and else passes the request on, until the time is
    /// over.
    private func atLeader<Answer>(
      _ request: @autoclosure () -> some GroupRequest, for client: ClientIdentity,
      within limit: Duration = .seconds(10),
      here: () async throws(ClusterError) -> Answer,
      read: (OperationAnswer, [[UInt8]]) -> Answer?
    ) async throws(ClusterError) -> Answer {
      let end = ContinuousClock.now + limit
      var mayHaveTakenEffect = false
      func final(_ error: ClusterError) -> ClusterError {
        mayHaveTakenEffect ? error.afterUnknownOutcome : error
      }
      while true {
        do throws(ClusterError) { return try await here() } catch {
          guard case .notLeader = error, .now < end, !switchboard.isLeaving else {
            throw final(error)
          }
        }
        switch await switchboard.relay(request(), by: client.origin.author, within: end - .now) {
        case nil, (.refused(.notLeader), _)?:
          guard (try? await Task.sleep(for: .milliseconds(20))) != nil else { throw .cancelled }
        case (.refused(.outcomeUnknown), _)? where request().isMovable: mayHaveTakenEffect = true
        case (.refused(let error), _)?: throw final(error)
        case (let answer, let pages)?:
          guard let answer = read(answer, pages) else { throw .outcomeUnknown }
          return answer
        }
      }
    }
  }

  extension ReplicaService: ConsoleSource {
    func situation() -> (watch: ClusterWatch, state: ClusterSnapshot) {
      (try? switchboard.watch.current(under: switchboard.leading()))
        ?? (switchboard.watch.latest, switchboard.plane?.snapshot() ?? ClusterSnapshot())
    }

    func newestChanges(in range: Range<LogIndex>) throws(ClusterError) -> RecentChanges {
      try plane().newestChanges(in: range)
    }

    func facts(of state: ClusterSnapshot, by watch: ClusterWatch) -> ClusterFacts {
      switchboard.facts(of: state, with: switchboard.replication.count(state, by: watch).health)
    }

    func attributes(of node: NodeID, in state: ClusterSnapshot) -> [NodeAttributeConstraint] {
      let stored = state.attributes(of: node)
      return stored
        + (switchboard.replication.sharding.nodeAttributes[node] ?? []).filter { set in
          !stored.contains { $0.key == set.key }
        }
    }

    func statusesOfMembers() async -> [ServiceStatus] {
      let others = switchboard.answeringAddresses
      await switchboard.memberStatuses.refresh(at: others)
      return [await status()] + switchboard.memberStatuses.latest(at: others)
    }
  }
#endif
