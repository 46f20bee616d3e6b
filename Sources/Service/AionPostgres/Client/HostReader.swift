import AionRPC

/// Polls one host of a PostgreSQL cluster for its standbys, over one connection.
///
/// Callers do not wait for a host that has failed. It is retried in the background, with
/// exponential backoff.
actor HostReader {
  /// nil if the host is a standby.
  typealias Answer = Result<PrimaryReport?, ClientFault>

  private let target: PostgresTarget
  private let address: Address
  private let timeLimit: Duration
  private var client: PostgresClient?
  private var backoff: Backoff
  private var failure: (fault: ClientFault, until: ContinuousClock.Instant)?
  private var replies = StandbyReplies()
  private var reading: Task<Answer, Never>?
  /// Whether a connection that is still being opened should be kept.
  private var isWanted = false

  init(_ target: PostgresTarget, at address: Address, timeLimit: Duration, seed: UInt64) {
    self.target = target
    self.address = address
    self.timeLimit = timeLimit
    backoff = Backoff(seed: seed, within: .seconds(1) ... .seconds(30))
  }

  /// - Parameter now: Decides whether a failed host is retried.
  func read(at now: ContinuousClock.Instant) async -> Answer {
    let start = ContinuousClock.now
    // A request in flight began before this call, so its answer may be stale.
    while failure == nil, let other = reading { _ = await other.value }
    if let failure {
      if reading == nil, now >= failure.until { ask(at: now, since: start) }
      return .failure(failure.fault)
    }
    return await ask(at: now, since: start).value
  }

  @discardableResult
  private func ask(
    at now: ContinuousClock.Instant, since start: ContinuousClock.Instant
  ) -> Task<Answer, Never> {
    isWanted = true
    let own = Task {
      let result = await self.attempt()
      return self.finish(result, at: now + (ContinuousClock.now - start))
    }
    reading = own
    return own
  }

  private func finish(
    _ result: Answer, at end: ContinuousClock.Instant
  ) -> Answer {
    reading = nil
    switch result {
    case .success(let report):
      failure = nil
      backoff.succeeded()
      guard var report else { return result }
      replies.correct(&report, at: end)
      return .success(report)
    case .failure(let fault):
      failure = (fault, end + backoff.next())
      return result
    }
  }

  /// Closes the connection. The next read reconnects.
  func close() {
    isWanted = false
    client?.close()
    client = nil
  }

  private func attempt() async -> Answer {
    if let client {
      do throws(ClientFault) { return .success(try await report(over: client)) } catch {
        client.close()
        self.client = nil
        // After a timeout, a new connection would most likely time out too.
        if case .silent = error { return .failure(error) }
      }
    }
    do throws(ClientFault) { return .success(try await connect()) } catch { return .failure(error) }
  }

  private func connect() async throws(ClientFault) -> PrimaryReport? {
    let client = try await PostgresClient.open(target, at: address, timeLimit: timeLimit)
    do throws(ClientFault) {
      let report = try await report(over: client)
      if isWanted { self.client = client } else { client.close() }
      return report
    } catch {
      client.close()
      throw error
    }
  }

  private func report(over client: PostgresClient) async throws(ClientFault) -> PrimaryReport? {
    guard client.settings["aion.freshness"] == nil else {
      throw .unfit(
        "this is an aiond, not a PostgreSQL: what its clients have read is no data of a node")
    }
    return try PrimaryReport(await client.rows(of: PrimaryReport.query), user: target.user)
  }
}
