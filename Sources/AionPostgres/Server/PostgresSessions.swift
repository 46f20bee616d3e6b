import Synchronization

/// The open connections of a server, by the process number that a cancel request names.
final class PostgresSessions: Sendable {
  /// Controls of a connection, callable from any thread.
  struct Controls: Sendable {
    /// Cancels the running statement, if there is one.
    var cancel: @Sendable () -> Void
    /// Closes the connection after sending the error.
    var end: @Sendable (PostgresError) -> Void
    /// Closes the connection if its certificate or anonymous access holds no more.
    var review: @Sendable () -> Void
  }

  private struct Entry {
    var secret: UInt32
    /// nil before the login.
    var role: String?
    var controls: Controls
  }

  private struct State {
    var entries: [UInt32: Entry] = [:]
    var last: UInt32 = 0
  }

  private let state = Mutex(State())
  private let limit: Int

  init(limit: Int) { self.limit = limit }

  /// Registers a new connection, before its login.
  func enter(_ controls: Controls) -> ProcessKey {
    let secret = UInt32.random(in: 0...UInt32.max)
    return state.withLock { state in
      repeat {
        state.last = state.last % UInt32(Int32.max) + 1
      } while state.entries[state.last] != nil
      state.entries[state.last] = Entry(secret: secret, controls: controls)
      return ProcessKey(process: state.last, secret: secret)
    }
  }

  /// Records the role of a connection after its login.
  ///
  /// - Parameter roleLimit: Connections that the role may have; nil: no limit.
  /// - Throws: `tooManyConnections`.
  func login(
    _ key: ProcessKey, as role: String, roleLimit: Int?
  ) throws(PostgresError) {
    let (all, own) = state.withLock { state in
      state.entries[key.process]?.role = role
      return (
        state.entries.values.count { $0.role != nil },
        state.entries.values.count { $0.role == role }
      )
    }
    guard all <= limit else {
      throw PostgresError(
        .tooManyConnections, "sorry, too many clients already",
        detail: "This member takes \(limit) at a time.", isFatal: true)
    }
    if let roleLimit, own > roleLimit {
      throw PostgresError(
        .tooManyConnections, "too many connections for role \"\(role)\"",
        detail: "It may have \(roleLimit) at a time on each member.", isFatal: true)
    }
  }

  func leave(_ key: ProcessKey) { state.withLock { $0.entries[key.process] = nil } }

  func cancel(_ key: ProcessKey) {
    let entry = state.withLock { $0.entries[key.process] }
    if let entry, entry.secret == key.secret { entry.controls.cancel() }
  }

  var all: [Controls] { state.withLock { $0.entries.values.map(\.controls) } }
}
