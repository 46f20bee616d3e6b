package import AionModel
import AionPlane
package import AionWire

// It is no `LeaderRequest`, because its pages are sent while the pass goes on.
extension MaintenanceRequest: FurtherRequest {
  package var mayBeRepeated: Bool { isDryRun }

  package static func read(
    _ operation: WireReader, field: UInt32
  ) throws(WireError) -> (any FurtherRequest)? {
    var reader = operation
    return field == number || field == numberWithOptions ? try Self(from: &reader) : nil
  }

  package func serve(
    by service: some ControlPlaneService, for client: ClientIdentity, through items: ItemStream
  ) async throws(ClusterError) -> OperationAnswer {
    try ChangeOrigin(cause: cause).checkLengths()
    var signed = self
    signed.author = client.origin.author
    let pages = StepPages(items)
    try await service.asLeader.maintain(signed) { await pages.send($0) }
    guard await pages.finish() else { throw .cancelled }
    return .status(await service.status())
  }
}

/// Sends the steps of one pass.
private actor StepPages {
  private let items: ItemStream
  private var sent = 0

  init(_ items: ItemStream) { self.items = items }

  /// - Returns: false if the client no longer waits.
  func send(_ steps: [MaintenanceStep]) async -> Bool {
    for some in steps.inPages {
      let page = MaintenancePage(start: sent, steps: some)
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
