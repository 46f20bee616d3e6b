package import AionCatalog
package import AionModel
package import AionRPC
import AionSQL

/// The control plane that the server reads and changes.
package protocol PostgresSource: Sendable {
  /// Returns the state once it is as fresh as requested.
  func snapshot(_ freshness: Freshness) async throws(ClusterError) -> ClusterSnapshot
  /// Proposes a change; refused unless this member leads.
  func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied
  /// What happened at `index` and after it, as soon as anything there has been applied.
  ///
  /// - Throws: Also `compacted`: not everything from there on is kept.
  func changes(from index: LogIndex) async throws(ClusterError) -> ChangePage
  /// Tells the control plane from others; clients show it.
  var cluster: ClusterID { get }
  /// Whether this member leads, as far as it knows; true unless it is said. Clients that look for
  /// a primary find the leader by it, since others refuse changes.
  var isLeading: Bool { get }
}

extension PostgresSource {
  package var isLeading: Bool { true }

  /// `snapshot`, with the errors of PostgreSQL.
  func state(_ freshness: Freshness) async throws(PostgresError) -> ClusterSnapshot {
    do throws(ClusterError) { return try await snapshot(freshness) } catch {
      throw error == .cancelled ? .cancelled : PostgresError(error)
    }
  }

  /// The newest state, also while a leader is elected or has too much to do.
  ///
  /// - Parameter limit: How long to wait for it. A member that is cut off from the others
  ///   reaches none.
  func newest(within limit: Duration) async throws(ClusterError) -> ClusterSnapshot {
    let end = ContinuousClock.now + limit
    while true {
      do throws(ClusterError) { return try await snapshot(.linearizable) } catch {
        switch error {
        case .notLeader, .busy: break
        default: throw error
        }
        guard ContinuousClock.now < end, !Task.isCancelled else { throw error }
      }
      try? await Task.sleep(for: .milliseconds(50))
    }
  }

  /// The changes between two entries, both included; the latter has been applied.
  func changes(
    from first: LogIndex, through last: LogIndex
  ) async throws(ClusterError) -> [Change] {
    var changes: [Change] = []
    var next = first
    while next <= last {
      let page = try await self.changes(from: next)
      changes += page.changes.lazy.filter { $0.index <= last }
      next = page.through.next
    }
    return changes
  }

  /// Those that are still kept, up to an entry that has been applied.
  func keptChanges(through last: LogIndex) async throws(ClusterError) -> [Change] {
    var first = LogIndex.zero.next
    // While they are read, further ones may be dropped.
    while true {
      do throws(ClusterError) { return try await changes(from: first, through: last) } catch {
        guard case .compacted(_, let oldest) = error, oldest > first else { throw error }
        first = oldest
      }
    }
  }
}

extension PostgresError {
  /// A refusal of the control plane as a PostgreSQL error.
  init(_ error: ClusterError) {
    self.init(SQLState(error.sqlState), error.message)
    if case .notLeader(let leader, _) = error {
      hint =
        leader == nil
        ? "Try again soon, or connect to another member."
        : "Connect to the member that leads; reading works on every one."
    }
  }

  /// For those who follow changes. Clients that know several members go on to the next one.
  static let leaderless = PostgresError(
    .cannotConnectNow, "this member does not reach the leader of its group", isFatal: true)
}
