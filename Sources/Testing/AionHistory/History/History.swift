import AionModel

/// The requests of the clients of a run and their answers, in the order in which they happened.
///
/// The order of the events is the order in time: an operation that is invoked after another one has
/// returned took place after it.
package struct History: Sendable {
  /// The operations, in the order of their invocations.
  package private(set) var operations: [HistoryOperation] = []
  private var inFlight: [HistoryClient: Int] = [:]
  private var events = 0
  private var now = HistoryTime(0)

  package init() {}

  /// Appends an event. After `info` a client may invoke a new operation.
  package mutating func record(_ event: HistoryEvent) throws(HistoryFault) {
    guard event.time >= now else { throw .timeWentBack(from: now, to: event.time) }
    switch event.step {
    case .invoke(let argument):
      guard inFlight[event.client] == nil else { throw .busy(event.client) }
      inFlight[event.client] = operations.count
      operations.append(HistoryOperation(event, argument: argument, place: events))
    case .ok(let answer):
      let place = try end(event)
      operations[place].outcome = .answered(answer)
      operations[place].returned = events
      operations[place].index = event.index
    case .fail:
      let place = try end(event)
      operations[place].outcome = .failed
      operations[place].returned = events
    case .info: _ = try end(event)
    }
    now = event.time
    events += 1
  }

  private mutating func end(_ event: HistoryEvent) throws(HistoryFault) -> Int {
    guard let place = inFlight[event.client], operations[place].operation == event.operation,
      operations[place].key == event.key
    else { throw .idle(event.client) }
    inFlight[event.client] = nil
    return place
  }
}

extension HistoryOperation {
  fileprivate init(_ event: HistoryEvent, argument: HistoryValue, place: Int) {
    self.init(
      client: event.client, operation: event.operation, key: event.key, argument: argument,
      outcome: .unknown, invoked: place, returned: nil, index: nil, request: event.request,
      isLocal: event.isLocal)
  }
}
