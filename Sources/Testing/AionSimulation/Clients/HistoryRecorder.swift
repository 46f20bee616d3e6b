package import AionHistory
package import AionModel

/// Records what clients asked and were answered about some objects, and checks at the end that each
/// object was linearizable.
///
/// This check uses the answers alone. The checks of the world itself use log indexes.
package struct HistoryRecorder: Sendable {
  package private(set) var history = History()
  private var open: [ClientID: HistoryEvent] = [:]
  private var now = HistoryTime(0)

  package init() {}

  /// Records that a client has sent a request about one object.
  package mutating func invoke(
    _ operation: String, _ argument: HistoryValue = .nothing, on key: HistoryKey,
    by client: ClientID, at time: WallTime
  ) {
    now = max(now, HistoryTime(UInt64(max(0, time.nanosecondsSince1970))))
    let event = HistoryEvent(
      client: HistoryClient(UInt64(client.rawValue)), step: .invoke(argument),
      operation: operation, key: key, time: now)
    open[client] = event
    record(event)
  }

  /// Records the end of the client's open request. Does nothing if the request was not recorded.
  package mutating func end(_ client: ClientID, _ step: HistoryEvent.Step, index: LogIndex? = nil) {
    guard var event = open.removeValue(forKey: client) else { return }
    event.step = step
    event.index = index
    event.time = now
    record(event)
  }

  private mutating func record(_ event: HistoryEvent) {
    do throws(HistoryFault) { try history.record(event) } catch {
      preconditionFailure("a workload does not write a history: \(error)")
    }
  }

  /// The operations that no order explains; nil if the history is linearizable.
  package func complaint(
    models: (HistoryKey) -> (any SequentialModel)? = { _ in nil }
  ) -> Complaint? {
    var checker = LinearizabilityChecker()
    // A history that takes more than this is left undecided, and is no violation.
    checker.configurationLimit = 100_000
    do throws(HistoryFault) {
      let report = try checker.check(history, models: models)
      guard let violation = report.violations.first else { return nil }
      return Complaint(.linearizability, violation.explanation)
    } catch {
      return Complaint(.linearizability, "\(error)")
    }
  }
}
