import AionCluster
import AionModel
import AionNode
import AionRPC
import Logging

/// A process without data that asks a running cluster for admission, as a new member or in place of
/// its former self.
struct Applicant {
  private let call: JoinCall
  private let request: JoinRequest
  private let addresses: [Address]
  private let timeout: Duration
  private let logger: Logger
  /// Whether the timeout starts again whenever the cluster shows that it lacks this member. A
  /// member has nothing better to do than to wait, but a command must end.
  var waitsWhileExpected = true
  /// Gets each reason for waiting.
  var report: (String) -> Void = { _ in }

  /// Where a process that a supervisor may restart remembers that it is a twin.
  var stopNote: StopNote?

  private static let pause = Duration.milliseconds(500)

  /// - Parameter own: The address that the process will state.
  init(
    _ configuration: ServerConfiguration, from own: Address, at addresses: [Address], logger: Logger
  ) {
    let name = configuration.name.name
    call = JoinCall(
      credentials: configuration.credentialsForJoining, limits: configuration.limits, name: name)
    let isJoining = if case .joining = configuration.beginning { true } else { false }
    request = JoinRequest(name: name, address: "\(own)", onlyReplaces: !isJoining)
    self.addresses = addresses
    timeout = configuration.joinTimeout
    self.logger = logger
  }

  /// Asks until the process is admitted.
  ///
  /// - Parameter advice: Follows the reason if no leader has answered.
  /// - Throws: `notTakenIn` if the time is over or the leader has refused.
  func ask(advice: String? = nil) async throws(ServerFault) -> Admission {
    try await ask(after: await call.ask(request, at: addresses), advice: advice)
  }

  /// The same, but nil if no leader answers the first attempt.
  func askIfLed() async throws(ServerFault) -> Admission? {
    let first = await call.ask(request, at: addresses)
    return first.outcome == nil ? nil : try await ask(after: first, advice: nil)
  }

  private func ask(
    after first: JoinCall.Attempt, advice: String?
  ) async throws(ServerFault) -> Admission {
    var attempt = first
    var deadline = ContinuousClock.now + timeout
    var warnings = LogThrottle(interval: .seconds(10))
    while true {
      var reason = attempt.complaint
      if let outcome = attempt.outcome {
        switch outcome.response {
        case .takenIn(let replica): return Admission(replica, outcome)
        case .refused(let refusal):
          if refusal.contains(Newcomer.twinWords) { remember(refusal) }
          throw .notTakenIn(reason: refusal)
        case .later(let obstacle): reason = obstacle
        case .elsewhere: break
        }
      } else if let advice, !attempt.isExpected {
        reason += "; \(advice)"
      }
      let now = ContinuousClock.now
      let isKept = waitsWhileExpected && attempt.isExpected
      if isKept { deadline = now + timeout }
      guard isKept || now < deadline, !Task.isCancelled else { throw .notTakenIn(reason: reason) }
      report(reason)
      if warnings.pass(at: now) != nil {
        logger.warning("no member has admitted this process yet", metadata: ["reason": "\(reason)"])
      }
      try? await Task.sleep(for: Self.pause)
      attempt = await call.ask(request, at: addresses)
    }
  }

  /// Otherwise a later start would replace the true member, as soon as that one reboots.
  private func remember(_ refusal: String) {
    guard let stopNote else { return }
    do {
      try stopNote.write(
        "an earlier start was rejected: \(refusal). Then run aiond join, or delete \(stopNote.path)"
      )
    } catch {
      logger.error("do not start this process again: \(stopNote.path) cannot be written (\(error))")
    }
  }
}
