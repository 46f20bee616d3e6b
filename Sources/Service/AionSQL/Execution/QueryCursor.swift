package import AionCatalog
package import AionModel
import CSQLite
import Synchronization

/// A running query. It returns its rows in chunks, all from one version of the state.
///
/// One thread at a time may read it; any thread may cancel it.
package final class QueryCursor: Sendable {
  package struct Limits: Sendable {
    /// The compute time of a query. Time spent waiting for the client does not count.
    package var time = Duration.seconds(60)
    /// The size of a chunk of rows, in bytes.
    package var part = 64 << 10
    /// The bytes that all idle cursors may hold together.
    package var heldMemory = 320 << 20

    package init() {}
  }

  private struct State: ~Copyable {
    var run: QueryRun?
    /// The error that ended the query early.
    var failure: PostgresError?
    var spent = Duration.zero
    /// The query's share of SQLite's heap.
    var bytes = 0
  }

  /// The rights with which the cursor was opened.
  package let reading: SessionUser.Reading
  private let state: Mutex<State>
  private let cancellation: Cancellation
  private let limits: Limits
  private let account: CursorMemory.Account?

  package init(
    _ query: CompiledQuery, _ values: [SQLValue], in snapshot: ClusterSnapshot,
    for session: SessionView, now: WallTime, limits: Limits, server: ServerView = ServerView(),
    account: CursorMemory.Account? = nil
  ) throws(PostgresError) {
    let cancellation = Cancellation()
    let context = ReadContext(snapshot, session, now: now, server: server)
    var bytes = 0
    let run = try SQLiteHeap.counting(into: &bytes) { () throws(PostgresError) in
      try QueryRun(query, values, context, cancellation)
    }
    state = Mutex(State(run: run, bytes: bytes))
    reading = session.user.reading
    self.cancellation = cancellation
    self.limits = limits
    self.account = account
    report()
  }

  deinit {
    state.withLock { $0.run = nil }
    account?.memory.forget(ObjectIdentifier(self))
  }

  private func report() {
    guard let account else { return }
    guard let bytes = state.withLock({ state in state.run.map { state.bytes + $0.collected } })
    else {
      return account.memory.forget(ObjectIdentifier(self))
    }
    account.memory.note(self, of: account.credential, holding: bytes)
  }

  /// Frees the cursor's memory for other clients. Further reads fail.
  func displace() {
    cancellation.displace()
    state.withLock { state in
      if state.run.take() != nil { state.failure = .displaced }
    }
  }

  /// Encodes the next rows as messages.
  ///
  /// - Parameter maximum: The row limit, or nil to fill one chunk.
  package func read(
    atMost maximum: Int?, as output: RowOutput
  ) throws(PostgresError) -> RowPart {
    defer { report() }
    return try state.withLock { state throws(PostgresError) in
      if let failure = state.failure { throw failure }
      guard let run = state.run else { return RowPart(isLast: true) }
      let clock = ContinuousClock()
      let start = clock.now
      cancellation.begin(deadline: start + limits.time - state.spent)
      defer { state.spent += clock.now - start }
      do throws(PostgresError) {
        let part = try SQLiteHeap.counting(into: &state.bytes) { () throws(PostgresError) in
          try run.read(atMost: maximum, bytes: limits.part, as: output)
        }
        if part.isLast { state.run = nil }
        return part
      } catch {
        state.run = nil
        state.failure = error
        throw error
      }
    }
  }

  /// Fails the current read, or else the next one.
  package func cancel() { cancellation.cancel() }

  /// Clears a cancellation that arrived after the last read.
  package func resume() { cancellation.resume() }
}

extension QueryCursor: Hashable {
  package static func == (left: QueryCursor, right: QueryCursor) -> Bool { left === right }
  package func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}

/// A chunk of rows, encoded as messages.
package struct RowPart: Hashable, Sendable {
  package var bytes: [UInt8]
  package var count = 0
  package var isLast: Bool

  package init(bytes: [UInt8] = [], isLast: Bool = false) {
    (self.bytes, self.isLast) = (bytes, isLast)
  }
}

/// Signals that a query must stop. The thread that runs the query polls it.
final class Cancellation: Sendable {
  private let isCancelled = Atomic(false)
  private let isDisplaced = Atomic(false)
  /// Nanoseconds since `origin`.
  private let deadline = Atomic<Int64>(.max)
  private let origin = ContinuousClock.now

  func cancel() { isCancelled.store(true, ordering: .relaxed) }
  func resume() { isCancelled.store(false, ordering: .relaxed) }
  func displace() { isDisplaced.store(true, ordering: .relaxed) }

  func begin(deadline: ContinuousClock.Instant) {
    self.deadline.store((deadline - origin).wholeNanoseconds, ordering: .relaxed)
  }

  private var isLate: Bool {
    (ContinuousClock.now - origin).wholeNanoseconds > deadline.load(ordering: .relaxed)
  }

  /// nil while the query may continue.
  var reason: PostgresError? {
    if isCancelled.load(ordering: .relaxed) { return .cancelled }
    if isDisplaced.load(ordering: .relaxed) { return .displaced }
    return isLate
      ? PostgresError(
        .queryCanceled, "canceling statement due to statement timeout",
        hint: "It computed for as long as a query may: ask for less at a time.") : nil
  }
}
