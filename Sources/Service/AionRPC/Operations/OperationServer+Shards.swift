package import AionModel

/// A service that watches and maintains shards.
package protocol ShardService: Sendable {
  /// As `ControlPlaneService.maintain`, but passes the steps on as they are carried out.
  ///
  /// - Parameter steps: Returns false to end the pass.
  func maintain(
    _ request: MaintenanceRequest, steps: @escaping @Sendable ([MaintenanceStep]) async -> Bool
  ) async throws(ClusterError)

  /// The counts, and the shards with problems if the request asks for them.
  ///
  /// - Throws: `notLeader` when this member does not lead.
  func shardHealth(_ request: ShardHealthRequest) async throws(ClusterError) -> ShardHealthPage

  /// - Throws: `notLeader` when this member does not lead.
  func policyReports(_ request: PolicyRequest) async throws(ClusterError) -> [PolicyReport]

  /// - Throws: `notLeader` when this member does not lead; `unknownNode`, `unknownShard`.
  func forecast(_ request: ForecastRequest) async throws(ClusterError) -> ForecastPage
}

extension OperationServer {
  func maintain(
    _ request: MaintenanceRequest, through items: ItemStream
  ) async throws(ClusterError) {
    let pages = StepPages(items)
    if let service = service as? any ShardService {
      try await service.maintain(request) { await pages.send($0) }
    } else {
      guard !request.hasOptions else { throw .watchesNoShards }
      guard await pages.send(try await service.maintain(request)) else { throw .cancelled }
    }
    guard await pages.finish() else { throw .cancelled }
  }

  func sendReports(_ request: PolicyRequest, through items: ItemStream) async throws(ClusterError) {
    let reports: [PolicyReport]
    if let service = service as? any ShardService {
      reports = try await service.policyReports(request)
    } else {
      guard let candidate = request.candidate else { throw .watchesNoShards }
      reports = [PolicyReport(candidate, in: try await service.snapshot(.linearizable))]
    }
    for report in reports {
      guard await items.send(report.encoded()) else { throw .cancelled }
    }
  }

  func sendHealth(
    _ request: ShardHealthRequest, through items: ItemStream
  ) async throws(ClusterError) {
    guard let service = service as? any ShardService else { throw .watchesNoShards }
    let all = try await service.shardHealth(request)
    guard await items.send(ShardHealthPage(health: all.health).encoded()) else { throw .cancelled }
    for start in stride(from: 0, to: all.shards.count, by: entriesPerPage) {
      let page = ShardHealthPage(shards: Array(all.shards[start...].prefix(entriesPerPage)))
      guard await items.send(page.encoded()) else { throw .cancelled }
    }
  }

  func sendForecast(
    _ request: ForecastRequest, through items: ItemStream
  ) async throws(ClusterError) {
    guard let service = service as? any ShardService else { throw .watchesNoShards }
    let all = try await service.forecast(request)
    let first = ForecastPage(notes: all.notes, nodes: all.nodes)
    guard await items.send(first.encoded()) else { throw .cancelled }
    for start in stride(from: 0, to: all.shards.count, by: entriesPerPage) {
      var page = ForecastPage(shards: Array(all.shards[start...].prefix(entriesPerPage)))
      page.isContinuation = true
      guard await items.send(page.encoded()) else { throw .cancelled }
    }
  }
}

private let entriesPerPage = 1_000

/// Sends the steps of one pass.
private actor StepPages {
  private let items: ItemStream
  private var sent = 0

  init(_ items: ItemStream) { self.items = items }

  /// - Returns: false if the client no longer waits.
  func send(_ steps: [MaintenanceStep]) async -> Bool {
    for start in stride(from: 0, to: steps.count, by: entriesPerPage) {
      let page = MaintenancePage(start: sent, steps: Array(steps[start...].prefix(entriesPerPage)))
      sent += page.steps.count
      guard await items.send(page.encoded()) else { return false }
    }
    return true
  }

  /// Sends at least one page, so that the client drops the steps of an earlier attempt.
  func finish() async -> Bool {
    sent > 0 ? true : await items.send(MaintenancePage(start: 0, steps: []).encoded())
  }
}

extension ClusterError {
  static let watchesNoShards = ClusterError.other(
    sqlState: "0A000", message: "this server does not watch shards")
}
