import AionCatalog
import AionLeadership
import AionModel
import AionSimulation
import StoreEngine

/// A client with a copy of the catalog, which it renews only when a request fails.
final class StoreClient {
  var catalog: ClusterSnapshot
  init(_ catalog: ClusterSnapshot) { self.catalog = catalog }
}

extension LeadershipWorld {
  typealias Row = (table: TableKey, key: String)

  /// At least one for each of the four shards of a run with ailments.
  private static let keysOfAllShards = (1...10).map { "k\($0)" }

  /// No two tables have a key in common.
  func keys(of table: TableKey) -> [String] {
    if !scenario.ailments.isEmpty { return Self.keysOfAllShards }
    return scenario.isWide || table.relation != 16_384
      ? ["a", "b", "c"].map { "\($0)\(table.relation)" } : ["a", "b", "c", "d"]
  }

  func rows(in catalog: ClusterSnapshot) -> [Row] {
    catalog.tables().flatMap { table in keys(of: table.key).map { (table.key, $0) } }
  }

  var areAllRowsWritten: Bool {
    rows(in: state.snapshot).allSatisfy { writtenAtEnd.contains($0.key) }
  }

  /// Sends one request after another. In a wide run, `watchStatus` takes over after the faults.
  func ask(as client: StoreClient) {
    guard phase == .faults || !scenario.isWide else { return }
    var isOpen = true
    let next = { [self] (hasFailed: Bool) in
      guard exchange(&isOpen, with: false) else { return }
      if hasFailed || phase == .healing, leader != nil { client.catalog = state.snapshot }
      if phase == .healing, !scenario.isWide { isDone = areAllRowsWritten && unrest == nil }
      after(random.span(around: .milliseconds(25))) { [self] in ask(as: client) }
    }
    after(.milliseconds(200)) { next(true) }
    guard case let rows = rows(in: client.catalog), !rows.isEmpty else { return }
    let isWrite = random.happens(.percent(60)) || scenario.leadership == .reported
    request(random.one(of: rows), isWrite: isWrite, by: client.catalog, next)
  }

  func request(
    _ row: Row, isWrite: Bool, by catalog: ClusterSnapshot,
    _ answered: @escaping (_ hasFailed: Bool) -> Void = { _ in }
  ) {
    let key = row.key
    guard let route = try? catalog.route(of: row.table, key: Array(key.utf8)) else {
      return fail("row \(key) has no route")
    }
    let ticket = ledger.begin(key, isWrite: isWrite)
    let isAtEnd = phase == .healing && unrest == nil
    lastWrites[key] = lastWrites[key] ?? now
    after(delay()) { [self] in
      guard let process = processes.first(where: { $0.address == route.address }) else { return }
      submit(isWrite ? .add(key, 1) : .get(key), to: route.shard, on: process) {
        [self] reply, grant in
        if reply == .notLeader, isWrite { ledger.refuseWrite(to: key) }
        guard case .value(let text) = reply else { return answered(true) }
        counts[isWrite ? "write" : "read", default: 0] += 1
        let own = WriteLedger.Row(
          table: grant?.table ?? TableIdentity(row.table, created: .zero), key: key)
        let answer = WriteLedger.Answer(
          text.flatMap { Int64($0) } ?? 0, at: grant?.epoch ?? .zero, isWrite: isWrite)
        if let problem = ledger.add(answer, to: own, begunAt: ticket) { fail(problem) }
        if isWrite {
          checkFormerLeaders(of: route.shard, before: answer.epoch, have: answer.value, at: own)
          lastWrites[key] = now
          if isAtEnd { writtenAtEnd.insert(key) }
        }
        answered(false)
      }
    }
  }
}
