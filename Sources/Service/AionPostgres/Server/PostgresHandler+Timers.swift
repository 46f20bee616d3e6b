import AionModel
import AionSQL
import NIOCore

struct SessionTimers {
  var transactionStart: WallTime?
  /// Whether `statement_timeout`, and not the client, cancelled the statement.
  var isLate = false
  /// The session's number for the statement that the timer `statement` belongs to.
  fileprivate var statementNumber = 0
  fileprivate var statement: Scheduled<Void>?
  fileprivate var idle: Scheduled<Void>?

  mutating func cancel() {
    statement.take()?.cancel()
    idle.take()?.cancel()
  }
}

extension PostgresHandler {
  /// Starts the idle timeout. An abandoned transaction would pin its version for ever.
  func limitIdleness(_ context: ChannelHandlerContext) {
    timers.idle.take()?.cancel()
    guard case .session(let session) = phase, !isWaiting else { return }
    timers.statement.take()?.cancel()
    let longest = shared.limits.idleTransaction
    let isOpen = session.isInTransaction
    let settings = session.settings
    let time = isOpen ? min(settings.idleTimeout ?? longest, longest) : settings.sessionTimeout
    guard let time, isOpen || session.isReady else { return }
    let error =
      isOpen
      ? PostgresError("25P03", "terminating connection due to idle-in-transaction timeout")
      : PostgresError("57P05", "terminating connection due to idle-session timeout")
    timers.idle = context.eventLoop.assumeIsolated().scheduleTask(in: TimeAmount(time)) {
      [weak self] in self?.end(with: error, context)
    }
  }

  /// Starts `statement_timeout` at a statement's first work. It includes all waits: for the leader,
  /// for a thread, and for the client.
  func limitStatement(of session: Session, _ context: ChannelHandlerContext) {
    guard timers.statementNumber != session.statementCount else { return }
    timers.statementNumber = session.statementCount
    timers.statement.take()?.cancel()
    guard let time = session.settings.statementTimeout else { return }
    timers.statement = context.eventLoop.assumeIsolated().scheduleTask(in: TimeAmount(time)) {
      [weak self] in
      guard let self, isWaiting, !isCancelled, stream == nil else { return }
      timers.isLate = true
      cancel()
    }
  }
}

extension PostgresError {
  static let timedOut = PostgresError(
    .queryCanceled, "canceling statement due to statement timeout")
}
