import AionModel

/// The first attempt at a write or a read, over a connection that is open.
///
/// Most calls need no other attempt. This one suspends the caller's task in one place, and needs no
/// task-local deadline. `GroupLink.answer` takes several nested calls, whose memory every waiting
/// task would hold and touch again when it is resumed.
struct ShortCall {
  /// The end of the whole call, with all further attempts.
  let deadline: ContinuousClock.Instant
  private let link: GroupLink
  private let begun: ContinuousClock.Instant
  private let address: Address
  private let connection: ClientConnection

  /// nil if there is no connection to the member that is to be asked.
  init?(over link: GroupLink, within timeout: Duration) {
    guard let member = link.directory.connected else { return nil }
    (address, connection) = member
    self.link = link
    begun = link.time()
    deadline = CallDeadline.earlier(than: begun + timeout)
  }

  nonisolated(nonsending) func attempt(_ operation: Operation) async -> GroupLink.Attempt {
    let sent: ClientConnection.SentRequest
    do throws(RequestFailure) { sent = try send(operation) } catch {
      return link.attempt(at: address, failedBecause: error)
    }
    return attempt(sent, endedWith: await sent.mailbox.outcome())
  }

  @inline(never)
  private func send(
    _ operation: Operation
  ) throws(RequestFailure) -> ClientConnection.SentRequest {
    let time = min(max(.zero, deadline - begun), link.configuration.attemptTimeout)
    let request = link.request(within: time, isForAnyMember: true)
    return try connection.send(encoded: request.encoded(with: operation), timeout: time)
  }

  @inline(never)
  private func attempt(
    _ sent: ClientConnection.SentRequest, endedWith outcome: AnswerPayload.Outcome
  ) -> GroupLink.Attempt {
    if case .failure(let failure) = outcome { connection.giveUp(sent, after: failure) }
    do throws(RequestFailure) {
      let answer = try link.decode(try outcome.get(), from: address)
      if case .refused = answer { return .answered(answer) }
      link.discover(at: begun)
      return .answered(answer)
    } catch {
      return link.attempt(at: address, failedBecause: error)
    }
  }
}

extension GroupLink {
  /// Goes on with a call whose first attempt had no result; begins it if there was no attempt.
  func answer(
    to operation: Operation, after first: Attempt?
  ) async throws(ClusterError) -> OperationAnswer {
    guard let first else { return try await answer(to: operation) }
    return try await retry(
      operation, after: first, at: nil, isTriedOnce: false, timeout: nil, eachItem: { _ in true })
  }
}
