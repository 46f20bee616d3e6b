import Synchronization

/// Limits the memory that idle cursors hold. Above the limit, it closes cursors of the client that
/// holds the most, so that one client cannot starve the queries of others.
package final class CursorMemory: Sendable {
  /// The credential to which a cursor's memory is charged.
  package struct Account: Sendable {
    let memory: CursorMemory
    let credential: String
  }

  private struct Entry {
    weak var cursor: QueryCursor?
    var credential: String
    var bytes: Int
  }

  private struct State {
    var entries: [ObjectIdentifier: Entry] = [:]
    var total = 0

    mutating func set(_ entry: Entry?, for id: ObjectIdentifier) {
      let more = (entry?.bytes ?? 0) - (entries[id]?.bytes ?? 0)
      entries[id] = entry
      total += more
      if more != 0 { SQLiteHeap.hold(more) }
    }

    /// The largest cursor of the credential that holds the most.
    var largest: ObjectIdentifier? {
      let sums = Dictionary(entries.values.map { ($0.credential, $0.bytes) }, uniquingKeysWith: +)
      let rank = { (entry: Entry) in (sums[entry.credential] ?? 0, entry.bytes) }
      return entries.max { rank($0.value) < rank($1.value) }?.key
    }
  }

  private let state = Mutex(State())
  private let limit: Int

  /// - Parameter limit: In bytes.
  package init(limit: Int) { self.limit = limit }

  package func account(of credential: String) -> Account {
    Account(memory: self, credential: credential)
  }

  /// Records a cursor's current size. This may close any cursor, so the caller must hold no
  /// cursor's lock.
  func note(_ cursor: QueryCursor, of credential: String, holding bytes: Int) {
    let closed = state.withLock { state in
      state.set(
        Entry(cursor: cursor, credential: credential, bytes: bytes), for: ObjectIdentifier(cursor))
      var closed: [QueryCursor] = []
      while state.total > limit, let id = state.largest {
        if let cursor = state.entries[id]?.cursor { closed.append(cursor) }
        state.set(nil, for: id)
      }
      return closed
    }
    for cursor in closed { cursor.displace() }
  }

  func forget(_ id: ObjectIdentifier) { state.withLock { $0.set(nil, for: id) } }
}

extension PostgresError {
  static let displaced = PostgresError(
    .outOfMemory, "the cursor was closed: open cursors hold too much memory",
    detail: "Those of this client held the most.",
    hint: "Close cursors that are not needed, or ask without ORDER BY.")
}
