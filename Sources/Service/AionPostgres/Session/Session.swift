package import AionSQL

/// A client's session after the login, as a state machine: messages and results in, actions out.
///
/// Operations on the control plane are returned as `Work`. The caller passes the next message only
/// after `finished`.
package struct Session: Sendable {
  package enum Action: Hashable, Sendable {
    case send(BackendMessage)
    /// The caller executes the work and passes the result to `finished`.
    case work(Work)
    case close
  }

  /// An operation that needs the control plane.
  package enum Work: Hashable, Sendable {
    case change(ChangeStatement)
    case open(QueryOrder)
    /// A limit of nil fills one chunk.
    case read(QueryCursor, atMost: Int?, as: RowOutput)
    case replicate(ReplicationCommand)
  }

  /// The result of `Work`.
  package enum Outcome: Hashable, Sendable {
    case changed
    case changedWithWarning(PostgresError)
    case opened(QueryCursor)
    case rows(RowPart)
    case answered(Answer)
    /// The client ended the replication stream.
    case streamed
    case failed(PostgresError)
  }

  package enum Input: Sendable {
    case message(FrontendMessage)
    /// The result of the last work.
    case outcome(Outcome)
  }

  /// The operation in progress.
  enum Current: Sendable {
    case change(ChangeStatement)
    case reading(Reading)
    case replicating
  }

  package let user: SessionUser
  private(set) var key = ProcessKey(process: 0, secret: 0)
  package internal(set) var settings: SessionSettings
  var transaction = Transaction()
  /// The number of transactions begun.
  var transactionCount = 0
  /// The number of statements begun.
  var statementCount = 0
  /// The settings as last reported to the client.
  var reported: [String: String] = [:]
  var statements = PreparedStatements()
  /// The remaining statements of a simple query.
  private var rest: ArraySlice<Statement> = []
  var current: Current?
  var isSimple = false
  /// Set after an error in the extended protocol: messages are ignored up to the next `sync`.
  private var isSkipping = false
  /// Whether the client cancelled the rest of its simple query.
  private var isCancelled = false
  /// Whether the client has received `ReadyForQuery` and sent nothing since.
  private(set) var isReady = false
  /// Whether the session accepts replication commands.
  private var isReplication = false

  package init(user: SessionUser) {
    self.user = user
    settings = SessionSettings(user: user)
    reported = settings.values.current
  }

  var hasStatementsLeft: Bool { !rest.isEmpty }

  /// Returns the messages that begin a session.
  ///
  /// - Throws: If the startup message has an invalid setting.
  package mutating func begin(
    _ startup: StartupMessage, key: ProcessKey
  ) throws(PostgresError) -> [BackendMessage] {
    var messages: [BackendMessage] = []
    for option in try startup.options() { try settings.open(with: option.name, option.value) }
    for parameter in startup.settings {
      // JDBC always sends its machine's time zone, and converts times by their offsets. A zone that
      // a user has chosen by PGTZ comes as `timezone`, and is refused.
      if parameter.name == "TimeZone", !SessionSetting.isUTC(parameter.value) {
        messages += warning(PostgresError("01000", "TimeZone stays UTC: no other one is offered"))
        continue
      }
      try settings.open(with: parameter.name, parameter.value)
    }
    (self.key, isReady) = (key, true)
    isReplication = startup.wantsReplication
    reported = settings.values.current
    for setting in SessionSetting.table where setting.isReported {
      messages.append(.parameterStatus(name: setting.name, value: settings.value(of: setting)))
    }
    return messages + [.backendKey(key), .readyForQuery(.idle)]
  }

  package mutating func handle(_ input: Input) -> [Action] {
    switch input {
    case .message(let message): handle(message)
    case .outcome(let outcome): finished(outcome)
    }
  }

  /// Like `handle`, after a cancel request: no further statement begins.
  package mutating func cancel(_ input: Input) -> [Action] {
    switch input {
    case .message(let message):
      guard !isSkipping else { return handle(message) }
      isReady = false
      switch message {
      case .query:
        isSimple = true
        statements.removeUnnamed()
        return failed(.cancelled)
      case .parse, .bind, .describe, .execute: return failed(.cancelled)
      default: return handle(message)
      }
    case .outcome(let outcome):
      isCancelled = true
      defer { isCancelled = false }
      return finished(outcome)
    }
  }

  package mutating func handle(_ message: FrontendMessage) -> [Action] {
    isReady = false
    if isSkipping {
      switch message {
      case .sync, .terminate: break
      default: return []
      }
    }
    switch message {
    case .query(let text): return simple(text)
    case .sync:
      isSkipping = false
      if !transaction.isOpen { statements.removePortals() }
      return ready()
    // A client sends copy messages until it receives the error of its `COPY`.
    case .flush, .copyData, .copyDone, .copyFail: return []
    case .terminate: return [.close]
    case .parse, .bind, .describe, .execute, .close:
      do throws(PostgresError) { return try extended(message) } catch { return failed(error) }
    case .functionCall:
      isSimple = true
      return failed(PostgresError.notOffered("functions are called in statements only"))
    case .malformed(let error, let isExtended):
      isSimple = !isExtended
      return failed(error)
    case .tlsRequest, .gssRequest, .cancelRequest, .startup, .authentication:
      return [.send(.error(.unexpectedMessage)), .close]
    }
  }

  /// Continues with the result of the last work.
  package mutating func finished(_ outcome: Outcome) -> [Action] {
    guard let current else { preconditionFailure("\(outcome) of no statement") }
    self.current = nil
    switch (current, outcome) {
    case (_, .failed(let error)): return failed(error)
    case (.change(let change), .changedWithWarning(let note)):
      return (warning(note) + [.commandComplete(change.tag)]).map(Action.send) + proceed()
    case (.change(let change), _): return [.send(.commandComplete(change.tag))] + proceed()
    case (.reading(let reading), .opened(let cursor)): return opened(cursor, reading)
    case (.reading(let reading), .rows(let part)): return received(part, reading)
    case (.replicating, .answered(let answer)):
      let columns: [Action] =
        answer.columns.isEmpty ? [] : [.send(.rowDescription(answer.columns, formats: []))]
      do throws(PostgresError) {
        return columns + (try answer.messages().map { .send($0) }) + proceed()
      } catch {
        return failed(error)
      }
    case (.replicating, .streamed):
      return [
        .send(.copyDone), .send(.commandComplete("COPY 0")),
        .send(.commandComplete("START_REPLICATION")),
      ] + proceed()
    default: preconditionFailure("\(outcome) of something else")
    }
  }

  mutating func failed(_ error: PostgresError) -> [Action] {
    if transaction.isOpen { transaction.fail() } else { endTransaction(commits: false) }
    rest = []
    if error.isFatal { return [.send(.error(error)), .close] }
    if isSimple {
      isSimple = false
      return [.send(.error(error))] + ready()
    }
    isSkipping = true
    return [.send(.error(error))]
  }

  private mutating func ready() -> [Action] {
    isReady = true
    if !transaction.isOpen { endTransaction(commits: true) }
    return (changedSettings() + [.readyForQuery(transaction.status)]).map { .send($0) }
  }

  // MARK: - The simple protocol

  private mutating func simple(_ text: String) -> [Action] {
    isSimple = true
    statements.removeUnnamed()
    do throws(PostgresError) { rest = try Parser.statements(of: text)[...] } catch {
      return failed(error)
    }
    return (rest.isEmpty ? [.send(.emptyQueryResponse)] : []) + proceed()
  }

  /// Executes the remaining statements of a simple query, up to one that needs work.
  mutating func proceed() -> [Action] {
    guard isSimple else { return [] }
    var actions: [Action] = []
    while let statement = rest.popFirst() {
      do throws(PostgresError) {
        if isCancelled { throw .cancelled }
        try start(statement)
        if let answer = try answer(to: statement) {
          if !answer.columns.isEmpty {
            actions.append(.send(.rowDescription(answer.columns, formats: [])))
          }
          actions += try answer.messages().map { .send($0) }
          continue
        }
        if case .change = statement, !rest.isEmpty { throw .notAlone }
        return actions + (try work(for: statement))
      } catch {
        return actions + failed(error)
      }
    }
    isSimple = false
    return actions + ready()
  }

  private mutating func work(for statement: Statement) throws(PostgresError) -> [Action] {
    if case .replicate(let command) = statement {
      guard isReplication, isSimple else { throw .notReplicating }
      if case .createSlot(let request) = command, request.usesSnapshot {
        guard transaction.isOpen, isRepeatable else { throw .noSnapshot }
        transaction.hasRead = true
      }
      if case .start = command, settings.style.isISO {
        throw PostgresError.notOffered("changes are sent with IntervalStyle postgres only")
      }
      current = .replicating
      return [.work(.replicate(command))]
    }
    guard case .change(let change) = statement else { return try read(statement) }
    guard !settings.isReadOnly else {
      throw PostgresError(
        "25006", "cannot execute \(change.tag) in a read-only transaction",
        hint: "SET default_transaction_read_only = off allows changes.")
    }
    guard !transaction.isOpen else { throw .notAlone }
    current = .change(change)
    return [.work(.change(change))]
  }

  // MARK: - The extended protocol

  private mutating func extended(
    _ message: FrontendMessage
  ) throws(PostgresError) -> [Action] {
    switch message {
    case .parse(let name, let text, let types):
      try statements.prepare(text, as: name, types)
      return [.send(.parseComplete)]
    case .bind(let binding):
      try statements.bind(binding)
      return [.send(.bindComplete)]
    case .describe(.statement(let name)):
      let prepared = try statements.statement(name)
      return [
        .send(.parameterDescription(prepared.types)),
        description(of: prepared.statement, prepared.query, []),
      ]
    case .describe(.portal(let name)):
      let portal = try statements.portal(name)
      return [description(of: portal.statement, portal.query, portal.formats)]
    case .close(let target):
      statements.close(target)
      return [.send(.closeComplete)]
    case .execute(let name, let maximum):
      let portal = try statements.portal(name)
      guard let statement = portal.statement else { return [.send(.emptyQueryResponse)] }
      try start(statement)
      if let answer = try answer(to: statement) {
        return try answer.messages(portal.formats).map { .send($0) }
      }
      if case .fetch(let cursor, let count) = statement {
        return try fetch(count, from: cursor, as: portal.formats)
      }
      guard portal.query != nil else { return try work(for: statement) }
      return try execute(portal, name, maximum)
    default: preconditionFailure("\(message) is not of the extended protocol")
    }
  }

  private func description(
    of statement: Statement?, _ query: CompiledQuery?, _ formats: [ValueFormat]
  ) -> Action {
    let columns =
      switch statement {
      // A cursor that `DECLARE` made is a portal without a statement.
      case .query?, nil: query?.columns ?? []
      case let statement?: self.columns(of: statement)
      }
    return .send(columns.isEmpty ? .noData : .rowDescription(columns, formats: formats))
  }
}

extension PostgresError {
  static let unexpectedMessage = PostgresError(.protocolViolation, "unexpected message").fatal
  fileprivate static let notReplicating = PostgresError(
    .syntaxError, "commands of the replication protocol need a connection for them",
    hint: "Connect with replication=database.")

  fileprivate static let noSnapshot = PostgresError(
    "25001", "SNAPSHOT 'use' needs a transaction that reads one version",
    hint: "BEGIN ISOLATION LEVEL REPEATABLE READ begins one.")

  fileprivate static let notAlone = PostgresError(
    "25001", "changes cannot run inside a transaction block",
    hint: "Each is done at once and for good; send it alone.")
}
