import AionModel
import AionRPC
import ClusterRig
import Foundation

/// A connection with its requests in flight, which are all of one kind.
final class BareConnection {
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
      guard frame.kind == .welcome else { throw BenchmarkFailure("aiond refuses the client") }
      break
    }
    LoopbackSocket.prepare(descriptor)
  }

  func close() {
    tls?.close()
    LoopbackSocket.close(descriptor)
  }

  /// Reads the available answers.
  ///
  /// - Parameter each: Called for each answer, with its latency in microseconds and the time.
  func read(each: (UInt32, ContinuousClock.Instant) -> Void) throws {
    try fill()
    let now = ContinuousClock.now
    while let frame = try decoder.next() {
      if frame.kind == .ping { continue }
      guard let place = underWay.firstIndex(where: { $0.exchange == frame.exchange }) else {
        throw BenchmarkFailure("aiond answered an unknown request")
      }
      let begun = underWay.remove(at: place).begun
      try check(frame)
      each(UInt32(clamping: Int((now - begun).seconds * 1_000_000)), now)
    }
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

  /// Adds a request, which `flush` sends. Its latency counts from `now`.
  func ask(at now: ContinuousClock.Instant) {
    last.rawValue += 1
    underWay.append((last, now))
    let request = requests[Int(last.rawValue) % requests.count]
    encoder.add(Frame(.request, exchange: last, payload: request))
  }

  /// Sends the waiting bytes. They always fit into the socket's buffer.
  func flush() throws {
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
