import AionModel
import ClusterRig
import Foundation

/// As much of HTTP/2 (RFC 9113) as short gRPC calls need, one at a time. Its calls block.
struct GRPCConnection: ~Copyable {
  private let descriptor: Int32
  private var unread: [UInt8] = []
  private var room = [UInt8](repeating: 0, count: 4_096)
  private var nextStream: UInt64 = 1

  init(to port: Int) throws {
    guard let descriptor = LoopbackSocket.open(), LoopbackSocket.connect(descriptor, to: port)
    else {
      throw BenchmarkFailure("etcd takes no connection")
    }
    LoopbackSocket.sendWithoutDelay(descriptor)
    // A window of 1 GiB lasts for the whole run.
    try Self.send(HTTP2Frame.preface + HTTP2Frame.window.bytes([0x40, 0, 0, 0]), to: descriptor)
    self.descriptor = descriptor
  }

  deinit { LoopbackSocket.close(descriptor) }

  mutating func call(_ path: String, _ message: [UInt8]) throws -> [UInt8] {
    let body = HTTP2Frame.data.bytes(
      EtcdMessages.framed(message), flags: HTTP2Frame.end, on: nextStream)
    try Self.send(HTTP2Frame.call(path, on: nextStream) + body, to: descriptor)
    nextStream += 2
    var answer: [UInt8] = []
    while true {
      let head = try take(9)
      let payload = try take(head[..<3].reduce(0) { $0 << 8 | Int($1) })
      let isEnd = head[4] & HTTP2Frame.end != 0
      guard let kind = HTTP2Frame(rawValue: head[3]) else { continue }
      switch kind {
      case .data: answer += payload
      case .headers:
        guard isEnd else { continue }
        guard answer.count > 5 else { throw BenchmarkFailure("etcd has refused \(path)") }
        return Array(answer.dropFirst(5))
      case .settings, .ping:
        if !isEnd {
          try Self.send(
            kind.bytes(kind == .ping ? payload : [], flags: HTTP2Frame.end), to: descriptor)
        }
      case .window: break
      }
    }
  }

  private mutating func take(_ length: Int) throws -> [UInt8] {
    while unread.count < length {
      let count = recv(descriptor, &room, 4_096, 0)
      guard count > 0 else { throw BenchmarkFailure("etcd has ended a connection") }
      unread += room[..<count]
    }
    defer { unread.removeFirst(length) }
    return Array(unread[..<length])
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
