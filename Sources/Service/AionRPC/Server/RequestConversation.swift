import AionModel
import AionWire
import NIOCore
import Synchronization

/// The server's side of a client's connection.
///
/// A client has many requests in flight on one connection, and their answers come in any order.
/// Each has an entry in `work` until the first of four things happens: it is answered, its time is
/// over, the client cancels it, or the connection ends. Removing the entry decides which, so no
/// request gets two responses. If a write commits just after its deadline, the client has got
/// `timedOut`, and the late answer is dropped.
///
/// All of this runs on the connection's event loop, and needs no lock. A request has a task of its
/// own, unless the host can handle it without one.
final class RequestConversation: Conversation {
  private struct Work {
    var start: NIODeadline
    var deadline: NIODeadline
    /// nil until it has begun, and for requests without a task.
    var task: Task<Void, Never>?
    var items: ItemStream?
  }

  /// Longer requests take long to decode, and are not decoded on an event loop.
  private static let briefLength = 64 << 10

  private let host: any RequestHost
  private let client: ClientIdentity
  var credential: String { client.credential }
  private let tasks: RequestTasks
  private let meters: TransportMeters
  /// The longest frame that the client accepts.
  private let frameLimit: ByteCount
  private var work: [ExchangeID: Work] = [:]
  private var timer = DeadlineTimer()
  private let loop: ServingLoop
  /// nil before the conversation has begun, and after it has ended.
  private var connection: Connection?

  init(
    host: any RequestHost, client: ClientIdentity, frameLimit: ByteCount, tasks: RequestTasks,
    meters: TransportMeters, on eventLoop: any EventLoop
  ) {
    loop = tasks.executor(of: eventLoop)
    self.host = host
    self.client = client
    self.frameLimit = frameLimit
    self.tasks = tasks
    self.meters = meters
  }

  func began(on connection: Connection) {
    self.connection = connection
    guard host.replicaHost != nil else { return }
    connection.outbox.joinBudget(on: loop)
    connection.limitUploads(of: credential)
  }

  func received(_ frame: Frame, on connection: Connection) throws(FrameFault) {
    switch frame.kind {
    case .request: try begin(frame, on: connection)
    case .cancel: stop(frame.exchange)
    case .credit: work[frame.exchange]?.items?.add(credit: try Credit(in: frame).items)
    default: throw .unexpected(frame.kind)
    }
  }

  func ended(_ end: ConnectionEnd) {
    if case .fault = end { meters.faults.add() }
    // In any order: each is stopped by itself.
    for exchange in Array(work.keys) { stop(exchange) }
    timer.cancel()
    connection = nil
  }

  private func begin(_ frame: Frame, on connection: Connection) throws(FrameFault) {
    let request = try Request(in: frame)
    let client = client.asking(request)
    let exchange = frame.exchange
    // A second request of one name would make the answers of both unreadable.
    guard work[exchange] == nil else { throw .unexpected(frame.kind) }
    meters.requests.add()
    let limit = connection.limits.requestsInFlight
    guard work.count < limit else {
      return answer(exchange, .failure(.tooManyRequests(limit: limit)), on: connection)
    }
    let start = NIODeadline.now()
    let deadline = start + TimeAmount(request.timeout)
    work[exchange] = Work(start: start, deadline: deadline)
    let answer = PendingAnswer(to: exchange, of: self, on: loop)
    let isBrief = host.servesOnEventLoops && request.payload.count <= Self.briefLength
    if !(isBrief && client.keys == nil && host.begin(request, for: client, answer: answer)) {
      serve(request, for: client, as: exchange, isBrief: isBrief, on: connection, answer)
    }
    // An immediate answer may have ended the connection, which a new timer would keep in memory.
    if !timer.covers(deadline), work[exchange] != nil { watch(deadline, on: connection) }
  }

  private func serve(
    _ request: Request, for client: ClientIdentity, as exchange: ExchangeID, isBrief: Bool,
    on connection: Connection, _ answer: PendingAnswer
  ) {
    let items = ItemStream(
      outbox: connection.outbox, exchange: exchange, credit: request.credit, for: client.credential)
    work[exchange]?.items = items
    let loop = connection.channel.eventLoop
    let task = tasks.begin(on: loop, isBrief: isBrief) { [host, meters] in
      let response: Response
      if let keys = client.keys {
        response = await KeyGate(keys)
          .serve(request, for: client, by: host, through: items, meters: meters)
      } else {
        response = await host.serve(request, for: client, through: items)
      }
      answer(response, holding: items.share)
    }
    work[exchange]?.task = task
  }

  /// The task is cancelled once the client no longer waits.
  func attach(_ task: Task<Void, Never>, to exchange: ExchangeID) {
    if work[exchange] == nil { task.cancel() } else { work[exchange]?.task = task }
  }

  private func watch(_ deadline: NIODeadline, on connection: Connection) {
    let loop = connection.channel.eventLoop
    let bound = NIOLoopBound((conversation: self, connection: connection), eventLoop: loop)
    timer.cover(deadline, on: loop) {
      bound.value.conversation.endOverdue(on: bound.value.connection)
    }
  }

  private func endOverdue(on connection: Connection) {
    timer.fired()
    let now = NIODeadline.now()
    for (exchange, one) in work where one.deadline <= now {
      measure(one)
      stop(exchange)
      answer(exchange, .failure(.timedOut), on: connection)
    }
    if let next = work.values.map(\.deadline).min() { watch(next, on: connection) }
  }

  /// Sends the response, unless the request was answered or cancelled before.
  func finish(_ exchange: ExchangeID, with response: Response) {
    guard let connection = end(exchange) else { return }
    switch response {
    case .failure(.forbidden), .failure(.foreignNode): meters.forbiddenRequests.add()
    default: break
    }
    answer(exchange, response, on: connection)
  }

  /// The same with the answer to an operation, which is encoded in its place in the response.
  func finish(_ exchange: ExchangeID, with answer: OperationAnswer) {
    guard let connection = end(exchange) else { return }
    respond(to: exchange, on: connection) { Response.encode(answer, into: &$0) }
  }

  /// - Returns: The connection, if the client still waits for the request.
  private func end(_ exchange: ExchangeID) -> Connection? {
    guard let done = work.removeValue(forKey: exchange) else { return nil }
    done.items?.end()
    measure(done)
    return connection
  }

  /// Requests with a task include the watches and heartbeats that wait on purpose.
  private func measure(_ done: Work) {
    guard done.items == nil else { return }
    let time = Duration.nanoseconds((NIODeadline.now() - done.start).nanoseconds)
    meters.latencies.withLock { $0.add(time) }
  }

  private func stop(_ exchange: ExchangeID) {
    guard let stopped = work.removeValue(forKey: exchange) else { return }
    stopped.items?.end()
    stopped.task?.cancel()
  }

  private func answer(_ exchange: ExchangeID, _ response: Response, on connection: Connection) {
    respond(to: exchange, on: connection) { response.encode(into: &$0) }
  }

  private func respond(
    to exchange: ExchangeID, on connection: Connection, _ encode: (inout WireWriter) -> Void
  ) {
    var writer = WireWriter()
    swap(&writer, &loop.scratch)
    encode(&writer)
    let isLong = writer.count > Self.briefLength
    if writer.count > frameLimit.bytes {
      writer.removeAll()
      Response.failure(.answerTooLong).encode(into: &writer)
    }
    // No other response can share the write with the last one.
    let isTaken = writer.withUnsafeBytes {
      connection.outbox.send(.response, exchange: exchange, payload: $0, atOnce: work.isEmpty)
    }
    writer.removeAll(keepingCapacity: !isLong)
    swap(&writer, &loop.scratch)
    // A client that does not read its answers is not waited for.
    if !isTaken { connection.close(because: .closed) }
  }
}
