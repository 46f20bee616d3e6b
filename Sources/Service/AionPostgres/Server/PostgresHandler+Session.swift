import AionRPC
import AionSQL
import NIOCore

// Runs the session's steps and performs the work that they request.

/// A client that has logged in.
struct AdmittedClient: Sendable {
  var rights: SessionRights
  /// The identity that the client proved by password or certificate, or empty. Clients with the
  /// same credential share one quota of sessions and memory, whatever user names they give.
  var credential: String
}

extension PostgresHandler {
  /// The message bytes that the event loop handles for one client before it serves others.
  static let bytesPerIteration = 16 << 10

  /// Runs one step of the session.
  ///
  /// - Parameter isLong: Whether the step may compile long statements. Such a step runs on a query
  ///   thread, because the event loop serves other clients too.
  func step(_ context: ChannelHandlerContext, _ input: Session.Input, isLong: Bool) {
    guard case .session(var session) = phase else { return }
    // Drops the other reference, so that the session is mutated in place.
    phase = .stepping
    if case .message = input, let source = shared.source {
      for message in session.note(isLeading: source.isLeading) { writer.write(message) }
    }
    guard isLong, !isCancelled else {
      let actions = isCancelled ? session.cancel(input) : session.handle(input)
      return proceed(with: session, actions, context)
    }
    wait(context) { [shared, session] in
      await shared.readers.step(session, input)
    } then: { handler, context, result throws(PostgresError) in
      guard let (session, actions) = result else { throw .closing.fatal }
      handler.proceed(with: session, actions, context)
    }
  }

  private func proceed(
    with session: Session, _ actions: [Session.Action], _ context: ChannelHandlerContext
  ) {
    phase = .session(session)
    let isLate = timers.isLate
    // A cancel request that arrived too late must not affect the next statement.
    if session.isReady { (isCancelled, timers.isLate) = (false, false) }
    if !session.isRepeatable || session.transactionCount != transactionCount {
      forgetSnapshot()
    }
    if session.transactionCount != transactionCount { timers.transactionStart = .now }
    transactionCount = session.transactionCount
    for action in actions {
      switch action {
      case .send(.error(.cancelled)) where isLate: writer.write(.error(.timedOut))
      case .send(let message): writer.write(message)
      case .work(let work): perform(work, context)
      case .close: end(with: nil, context)
      }
    }
  }

  var activity: PostgresSessions.Activity {
    guard case .session(let session) = phase, !isWaiting, stream == nil else { return .running }
    return session.isInTransaction ? .inTransaction : .idle
  }

  /// Continues with the result of the last work.
  func finished(_ outcome: Session.Outcome, _ context: ChannelHandlerContext) {
    guard case .session(let session) = phase else { return }
    step(
      context, .outcome(outcome),
      isLong: handled > Self.bytesPerIteration && session.hasStatementsLeft)
  }

  private func perform(_ work: Session.Work, _ context: ChannelHandlerContext) {
    guard !isCancelled else { return finished(.failed(.cancelled), context) }
    guard case .session(let session) = phase, let source = shared.source, let client else { return }
    let length = writer.bytes.count
    // Backpressure: more rows are computed only after the earlier ones have been written.
    let written = flush(context)
    limitStatement(of: session, context)
    let isRepeatable = session.isRepeatable
    switch work {
    case .change(let statement):
      wait(context) { [origin] in
        await source.perform(statement, with: client.rights, origin, salt: .random(16))
      } then: { handler, context, outcome in
        handler.finished(outcome, context)
      }
    case .open(var order):
      order.session.transactionStart = timers.transactionStart
      wait(context) { [shared, snapshot, order] in
        await shared.readers.open(order, for: client, snapshot, source, slots: shared.slots.all)
      } then: { handler, context, opened in
        if isRepeatable { handler.snapshot = opened.snapshot }
        handler.finished(opened.outcome, context)
      }
    case .replicate(let command): perform(command, by: session, client.rights, source, context)
    case .read(let cursor, let maximum, let output):
      cursor.resume()
      self.cursor = cursor
      let share = BudgetShare(for: client.credential)
      wait(context) { [shared] in
        try? await written?.get()
        // After long rows, the next ones are likely to be long, too.
        if length > PostgresLimits.ordinaryWrite, (try? await share.take(length)) == nil {
          return Session.Outcome.failed(.cancelled)
        }
        do throws(PostgresError) { try await client.rights.checkMayRead(cursor, source) } catch {
          return Session.Outcome.failed(error)
        }
        return await shared.readers.read(cursor, maximum, output)
      } then: { handler, context, outcome in
        handler.finished(outcome, context)
        share.release()
      }
    }
  }
}
