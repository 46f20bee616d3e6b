import AionModel
import ClusterRig
import Foundation

/// As much of HTTP/2 (RFC 9113) as gRPC calls need, one at a time. Its calls block.
struct GRPCConnection: ~Copyable {
  /// The size of every window until the receiver says otherwise.
  private static let defaultWindow = 65_535
  private static let largestFrame = 16_384
  /// What etcd may send in one answer, and before this client widens the connection's window.
  private static let ownWindow = 1 << 30
  private static let initialWindowSetting: [UInt8] = [0, 4]

  private let descriptor: Int32
  private var unread: [UInt8] = []
  private var room = [UInt8](repeating: 0, count: 1 << 16)
  private var nextStream: UInt64 = 1
  /// What this client may still send on the connection.
  private var connectionWindow = defaultWindow
  /// What it may send on a new stream.
  private var initialWindow = defaultWindow
  /// The bytes of answers since it has widened the connection's window.
  private var receivedBytes = 0

  init(to port: Int) throws {
    guard let descriptor = LoopbackSocket.open(), LoopbackSocket.connect(descriptor, to: port)
    else {
      throw BenchmarkFailure("etcd takes no connection")
    }
    LoopbackSocket.sendWithoutDelay(descriptor)
    let window = Self.fourBytes(Self.ownWindow)
    let settings = HTTP2Frame.settings.bytes(Self.initialWindowSetting + window)
    try Self.send(HTTP2Frame.preface + settings + HTTP2Frame.window.bytes(window), to: descriptor)
    self.descriptor = descriptor
  }

  deinit { LoopbackSocket.close(descriptor) }

  mutating func call(_ path: String, _ message: [UInt8]) throws -> [UInt8] {
    let stream = nextStream
    nextStream += 2
    var unsent = EtcdMessages.framed(message)[...]
    var output = HTTP2Frame.call(path, on: stream)
    // The stream's window is this plus `initialWindow`, which may change during the call.
    var credit = 0
    var answer: [UInt8] = []
    while true {
      output += frames(of: &unsent, on: stream, credit: &credit)
      if !output.isEmpty { try Self.send(output, to: descriptor) }
      output = []
      let head = try take(9)
      let payload = try take(Self.number(head[..<3]))
      let isEnd = head[4] & HTTP2Frame.end != 0
      guard let kind = HTTP2Frame(rawValue: head[3]) else { continue }
      switch kind {
      case .data:
        answer += payload
        output = widening(after: payload.count)
      case .headers:
        guard isEnd else { continue }
        guard answer.count > 5 else { throw BenchmarkFailure("etcd has refused \(path)") }
        return Array(answer.dropFirst(5))
      case .settings:
        adopt(settings: payload)
        if !isEnd { output = kind.bytes([], flags: HTTP2Frame.end) }
      case .ping:
        if !isEnd { output = kind.bytes(payload, flags: HTTP2Frame.end) }
      case .window:
        let widened = Self.number(head[5...])
        if widened == 0 { connectionWindow += Self.number(payload[...]) }
        if widened == stream { credit += Self.number(payload[...]) }
      }
    }
  }

  /// Takes as much of a request as both windows allow.
  private mutating func frames(
    of unsent: inout ArraySlice<UInt8>, on stream: UInt64, credit: inout Int
  ) -> [UInt8] {
    var frames: [UInt8] = []
    while true {
      let length = min(unsent.count, Self.largestFrame, connectionWindow, initialWindow + credit)
      guard length > 0 else { return frames }
      frames += HTTP2Frame.data.bytes(
        Array(unsent.prefix(length)), flags: length == unsent.count ? HTTP2Frame.end : 0, on: stream
      )
      unsent.removeFirst(length)
      connectionWindow -= length
      credit -= length
    }
  }

  /// - Returns: The frame that gives the connection's window back, once half of it is used.
  private mutating func widening(after length: Int) -> [UInt8] {
    receivedBytes += length
    guard receivedBytes > Self.ownWindow / 2 else { return [] }
    defer { receivedBytes = 0 }
    return HTTP2Frame.window.bytes(Self.fourBytes(receivedBytes))
  }

  /// Each setting has two bytes for its name, and four for its value.
  private mutating func adopt(settings: [UInt8]) {
    for start in stride(from: 0, to: settings.count - 5, by: 6)
    where settings[start...].starts(with: Self.initialWindowSetting) {
      initialWindow = Self.number(settings[start + 2..<start + 6])
    }
  }

  private mutating func take(_ length: Int) throws -> [UInt8] {
    while unread.count < length {
      let count = recv(descriptor, &room, 1 << 16, 0)
      guard count > 0 else { throw BenchmarkFailure("etcd has ended a connection") }
      unread += room[..<count]
    }
    defer { unread.removeFirst(length) }
    return Array(unread[..<length])
  }

  private static func number(_ bytes: ArraySlice<UInt8>) -> Int {
    bytes.reduce(0) { $0 << 8 | Int($1) }
  }

  private static func fourBytes(_ number: Int) -> [UInt8] {
    Array([UInt8](bigEndian: UInt64(number)).suffix(4))
  }

  private static func send(_ bytes: [UInt8], to descriptor: Int32) throws {
    guard write(descriptor, bytes, bytes.count) == bytes.count else {
      throw BenchmarkFailure("etcd reads nothing")
    }
  }
}

enum HTTP2Frame: UInt8 {
  case data = 0
  case headers = 1
  case settings = 4
  case ping = 6
  case window = 8

  /// The flag for the end of a stream. On settings and pings it marks the acknowledgement.
  static let end: UInt8 = 1
  private static let endOfHeaders: UInt8 = 4
  static let preface = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8) + settings.bytes([])

  func bytes(_ payload: [UInt8], flags: UInt8 = 0, on stream: UInt64 = 0) -> [UInt8] {
    var frame = Array([UInt8](bigEndian: UInt64(payload.count)).suffix(3))
    frame += [rawValue, flags]
    frame += [UInt8](bigEndian: stream).suffix(4)
    return frame + payload
  }

  /// The headers that begin a gRPC call.
  static func call(_ path: String, on stream: UInt64) -> [UInt8] {
    let fields: KeyValuePairs<String, String> = [
      ":method": "POST", ":scheme": "http", ":path": path, ":authority": "localhost",
      "content-type": "application/grpc",
    ]
    var block: [UInt8] = []
    for (name, value) in fields {
      block.append(0)
      for text in [name, value] {
        block.append(UInt8(text.utf8.count))
        block += text.utf8
      }
    }
    return headers.bytes(block, flags: endOfHeaders, on: stream)
  }
}
