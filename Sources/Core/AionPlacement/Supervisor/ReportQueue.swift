import AionLeadership

/// The requests of hosts whose reports wait for their turn, the oldest first.
///
/// To a host this is a slow network. It has one such request under way, which bounds the queue.
struct ReportQueue: Sendable {
  typealias Item = (id: Supervisor.RequestID, admission: Supervisor.Admission)

  private var items: [Item] = []
  /// The reports that were admitted since the turn began.
  private var admitted = 0

  var isEmpty: Bool { items.isEmpty }

  /// Whether the request fits into this turn. It then counts against it.
  mutating func admitsAtOnce(_ admission: Supervisor.Admission, limit: Int) -> Bool {
    let count = admission.reportCount
    guard count == 0 || items.isEmpty && admitted < limit else { return false }
    admitted += count
    return true
  }

  mutating func add(_ id: Supervisor.RequestID, _ admission: Supervisor.Admission) {
    items.append((id, admission))
  }

  /// - Returns: The requests to admit now.
  mutating func beginTurn(limit: Int) -> [Item] {
    admitted = 0
    var count = 0
    while count < items.count, admitted < limit {
      admitted += items[count].admission.reportCount
      count += 1
    }
    defer { items.removeFirst(count) }
    return Array(items[..<count])
  }

  mutating func remove(_ id: Supervisor.RequestID) { items.removeAll { $0.id == id } }
}

extension Supervisor.Admission {
  /// A request that waits for news carries the lease, and is never delayed.
  fileprivate var reportCount: Int { host.map { $0.waits ? 0 : $0.reports.count } ?? 0 }
}
