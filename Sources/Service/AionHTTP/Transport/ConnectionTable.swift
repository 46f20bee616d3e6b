import AionModel
import AionRPC
import NIOCore

/// The connections of one server, on its thread. It closes those whose clients are too slow, and
/// those that take the room of others.
final class ConnectionTable {
  let tasks: RequestTasks
  let meters: WebMeters
  let pacer = ChunkPacer()
  let streamPacer = StreamPacer()
  /// The value of the header `Date`, as of the last review.
  private(set) var date = WallTime.now.httpDate

  private let limit: Int
  private var connections: [ObjectIdentifier: WebConnection] = [:]
  /// Set once the server stops, and opened when its last connection has ended.
  private var drained: Latch<Void>?

  /// The time between two reviews. A client that was active within this time is not idle: its next
  /// request may be on its way.
  static let reviewInterval = TimeAmount.milliseconds(250)
  /// After this time without progress, a client counts as stalled in a request or an answer.
  private static let stall = TimeAmount.seconds(2)

  init(limit: Int, tasks: RequestTasks, meters: WebMeters) {
    self.limit = limit
    self.tasks = tasks
    self.meters = meters
  }

  func add(_ connection: WebConnection) {
    guard drained == nil else { return connection.abort() }
    if connections.isEmpty { date = WallTime.now.httpDate }
    connections[ObjectIdentifier(connection)] = connection
    meters.note(connections: connections.count)
    makeRoom(at: .now())
  }

  func remove(_ connection: WebConnection) {
    connections[ObjectIdentifier(connection)] = nil
    meters.note(connections: connections.count)
    if connections.isEmpty { drained?.open(()) }
  }

  func review() {
    guard !connections.isEmpty else { return }
    let now = NIODeadline.now()
    date = WallTime.now.httpDate
    for connection in connections.values {
      // The reader of a stream has as long for each part as others have for their answers.
      if let part = connection.pendingPart, now - part.start >= TimeAmount(APILimits.silence) {
        evict(connection)
      }
      let isStalled = now - connection.lastProgress >= Self.stall
      switch connection.phase {
      // Here the server is taking the time, so the client's limits do not run.
      case .working, .closed: continue
      case .lingering where isStalled: connection.abort()
      case .idle, .receiving, .sending, .lingering: break
      }
      // From the start of the phase, so that a client cannot keep its place by trickling bytes.
      if now - connection.phaseStart >= TimeAmount(APILimits.silence) { connection.timeOut() }
    }
    makeRoom(at: now)
  }

  /// Ends each connection after its current answer, and opens the latch when none is left.
  func stop(opening latch: Latch<Void>) {
    drained = latch
    for connection in connections.values { connection.stop() }
    if connections.isEmpty { latch.open(()) }
  }

  func abortAll() {
    for connection in connections.values { connection.abort() }
    pacer.removeAll()
    streamPacer.removeAll()
  }

  /// Refusing new connections instead would let idle clients lock out the hosts, which would then
  /// lose their leases.
  private func makeRoom(at now: NIODeadline) {
    while connections.count > limit {
      let idle = connections.values.lazy.filter { Self.isIdle($0, at: now) }
      guard let oldest = idle.min(by: { $0.lastProgress < $1.lastProgress }) else { return }
      evict(oldest)
    }
  }

  private static func isIdle(_ connection: WebConnection, at now: NIODeadline) -> Bool {
    switch connection.phase {
    case .idle, .lingering: now - connection.lastProgress >= reviewInterval
    case .receiving, .sending: now - connection.lastProgress >= stall
    case .working, .closed: false
    }
  }

  private func evict(_ connection: WebConnection) {
    meters.evictions.add()
    connection.abort()
  }
}

extension WallTime {
  /// `Sun, 06 Nov 1994 08:49:37 GMT` (RFC 9110, 5.6.7)
  fileprivate var httpDate: String {
    let parts = description.split { "-T.".contains($0) }
    let days = Int(max(0, nanosecondsSince1970) / 86_400_000_000_000)
    let weekday = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"][days % 7]
    let months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(separator: " ")
    return "\(weekday), \(parts[2]) \(months[(Int(parts[1]) ?? 1) - 1]) \(parts[0]) \(parts[3]) GMT"
  }
}
