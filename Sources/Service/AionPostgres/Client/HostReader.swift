import AionRPC

/// Asks one host of a PostgreSQL cluster for its standbys, again and again, over one connection.
///
/// No caller waits for a host that failed to answer: it is asked again in the background, after a
/// pause that is longer each time.
actor HostReader {
  /// A standby has no report.
  typealias Answer = Result<PrimaryReport?, ClientFault>

  private let target: PostgresTarget
  private let address: Address
  private let timeLimit: Duration
  private var client: PostgresClient?
  private var backoff: Backoff
  private var failure: (fault: ClientFault, until: ContinuousClock.Instant)?
  private var replies = StandbyReplies()
  private var reading: Task<Answer, Never>?
  /// Whether a connection that is being made is still wanted.
  private var isWanted = false

  init(_ target: PostgresTarget, at address: Address, timeLimit: Duration, seed: UInt64) {
    self.target = target
    self.address = address
    self.timeLimit = timeLimit
    backoff = Backoff(seed: seed, within: .seconds(1) ... .seconds(30))
  }

  /// - Parameter now: Decides whether a host that failed is asked again.
  func read(at now: ContinuousClock.Instant) async -> Answer {
    let start = ContinuousClock.now
    // The answer that is on its way may be older than this question.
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

  /// Hangs up; the next reading connects again.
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
        // A machine that is gone does not answer to a new connection either.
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
