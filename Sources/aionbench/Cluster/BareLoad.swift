import AionModel
import AionRPC
import ClusterRig
import Foundation

/// Simulates clients on one thread. Each client waits for its answer before it sends the next
/// request.
struct BareLoad {
  /// Makes a request; called for each one that is prepared.
  let operation: @Sendable () -> AionRPC.Operation
  let port: Int
  let security: TransportSecurity
  let clients: ClientNumbers
  let seconds: Double

  /// - Returns: The latency of each answered request, in microseconds.
  /// - Throws: `BenchmarkFailure` if an answer was no success.
  func run() throws -> [UInt32] {
    let share = clients.tasks / clients.connections
    let room = UnsafeMutableRawBufferPointer.allocate(byteCount: 16 << 10, alignment: 16)
    defer { room.deallocate() }
    var connections: [BareConnection] = []
    defer { for connection in connections { connection.close() } }
    var readiness = Readiness()
    for place in 0..<clients.connections {
      // Twice as many requests as can be in flight, so that no write repeats the record's current
      // value.
      let requests = (0..<2 * share).map { _ in
        Request(operation().encoded(), timeout: .seconds(60)).encoded()
      }
      let connection = try BareConnection(
        to: port, tls: BareTLS(security), requests: requests, room: room)
      connections.append(connection)
      try readiness.watch(connection.descriptor, as: place)
    }
    let begin = ContinuousClock.now
    let end = begin + .seconds(seconds)
    for connection in connections { try connection.begin(share) }
    var latencies: [UInt32] = []
    while ContinuousClock.now < end {
      for place in readiness.wait() {
        try connections[place].read { latencies.append($0) }
      }
    }
    return latencies
  }
}

/// A connection with its requests in flight, which are all of one kind.
private final class BareConnection {
  let descriptor: Int32
  private let tls: BareTLS?
  /// The prepared requests, which are sent one after the other, again and again.
  private let requests: [[UInt8]]
  private static let limit = ByteCount.mebibytes(1)
  private var decoder = FrameDecoder(limit: limit)
  private var encoder = FrameEncoder()
  /// For reading. All connections share it, so it stays in the processor's cache.
  private let room: UnsafeMutableRawBufferPointer
  private var last: ExchangeID = 0
  /// Oldest first; answers come mostly in the order of requests.
  private var underWay: [(exchange: ExchangeID, begun: ContinuousClock.Instant)] = []

  /// Connects, and waits until the server accepts the client.
  init(
    to port: Int, tls: BareTLS?, requests: [[UInt8]], room: UnsafeMutableRawBufferPointer
  ) throws {
    guard let descriptor = LoopbackSocket.open(), LoopbackSocket.connect(descriptor, to: port)
    else { throw BenchmarkFailure("aiond takes no connection") }
    // Otherwise each handshake waits 40 ms, and the first connections time out before the last.
    LoopbackSocket.sendWithoutDelay(descriptor)
    self.descriptor = descriptor
    self.tls = tls
    self.requests = requests
    self.room = room
    let hello = Hello(
      cluster: nil, caller: .client(name: "bare", token: nil), frameLimit: Self.limit)
    encoder.add(Frame(.hello, payload: hello.encoded()))
    while true {
      try flush()
      try fill()
      guard let frame = try decoder.next() else { continue }
      guard frame.kind == .welcome else { throw BenchmarkFailure("aiond lets nobody in") }
      break
    }
    LoopbackSocket.prepare(descriptor)
  }

  func close() {
    tls?.close()
    LoopbackSocket.close(descriptor)
  }

  func begin(_ count: Int) throws {
    for _ in 0..<count { ask(at: .now) }
    try flush()
  }

  /// Reads the available answers, and sends a new request for each.
  ///
  /// - Parameter each: Called with the latency of each request, in microseconds.
  func read(each: (UInt32) -> Void) throws {
    try fill()
    let now = ContinuousClock.now
    while let frame = try decoder.next() {
      if frame.kind == .ping { continue }
      guard let place = underWay.firstIndex(where: { $0.exchange == frame.exchange }) else {
        throw BenchmarkFailure("aiond answered what was not asked")
      }
      let begun = underWay.remove(at: place).begun
      try check(frame)
      each(UInt32(clamping: Int((now - begun).seconds * 1_000_000)))
      ask(at: now)
    }
    try flush()
  }

  private func check(_ frame: Frame) throws {
    switch try OperationAnswer(response: frame) {
    case nil: throw BenchmarkFailure("aiond did not answer")
    case .applied(let applied) where applied.hasChanges: return
    case .applied: throw BenchmarkFailure("a write changed nothing")
    case .read(let answer) where !answer.roles.isEmpty: return
    case let other?: throw BenchmarkFailure("aiond answered \(other)")
    }
  }

  private func ask(at now: ContinuousClock.Instant) {
    last.rawValue += 1
    underWay.append((last, now))
    let request = requests[Int(last.rawValue) % requests.count]
    encoder.add(Frame(.request, exchange: last, payload: request))
  }

  /// The waiting bytes always fit into the socket's buffer.
  private func flush() throws {
    guard let tls else { return try encoder.drain(send) }
    try encoder.drain { try tls.encrypt($0, send) }
  }

  private func send(_ bytes: UnsafeRawBufferPointer) throws {
    guard bytes.isEmpty || write(descriptor, bytes.baseAddress, bytes.count) == bytes.count else {
      throw BenchmarkFailure("aiond reads nothing")
    }
  }

  private func fill() throws {
    let count = Foundation.read(descriptor, room.baseAddress, room.count)
    guard count > 0 else { throw BenchmarkFailure("aiond ended a connection") }
    let bytes = UnsafeRawBufferPointer(rebasing: room[..<count])
    guard let tls else { return decoder.add(bytes) }
    try tls.decrypt(bytes) { decoder.add($0) }
  }
}
