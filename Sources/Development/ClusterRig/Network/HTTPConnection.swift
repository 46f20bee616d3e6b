import Foundation

/// A connection to an HTTP/1.1 server on loopback, for one thread. Its calls block.
package final class HTTPConnection {
  package struct Answer: Sendable {
    package var status: Int
    /// By their names in lower case.
    package var headers: [String: String]
    package var text: String
  }

  private let descriptor: Int32
  private var received: [UInt8] = []
  private var buffer = [UInt8](repeating: 0, count: 1 << 16)

  /// - Parameter seconds: How long each read and write may take.
  package init?(port: Int, seconds: Int = 120) {
    guard let descriptor = LoopbackSocket.open() else { return nil }
    self.descriptor = descriptor
    var time = timeval(tv_sec: seconds, tv_usec: 0)
    for option in [SO_RCVTIMEO, SO_SNDTIMEO] {
      setsockopt(descriptor, SOL_SOCKET, option, &time, socklen_t(MemoryLayout<timeval>.size))
    }
    guard LoopbackSocket.connect(descriptor, to: port) else { return nil }
  }

  deinit { close(descriptor) }

  /// The bytes of a request. Headers replace those that it has by itself.
  package static func request(
    _ method: String, _ target: String, body: String? = nil, headers: [String: String] = [:]
  ) -> [UInt8] {
    var all = ["host": "localhost"]
    if let body {
      (all["content-type"], all["content-length"]) = ("application/json", "\(body.utf8.count)")
    }
    let lines = all.merging(headers) { $1 }.map { "\($0): \($1)\r\n" }.sorted().joined()
    return Array("\(method) \(target) HTTP/1.1\r\n\(lines)\r\n\(body ?? "")".utf8)
  }

  /// One request on a connection and a thread of its own.
  package static func ask(_ request: [UInt8], port: Int, seconds: Int = 120) async -> Answer? {
    await withCheckedContinuation { continuation in
      Thread.detachNewThread {
        continuation.resume(returning: HTTPConnection(port: port, seconds: seconds)?.ask(request))
      }
    }
  }

  /// - Returns: Whether all bytes were sent.
  @discardableResult
  package func write(_ bytes: [UInt8]) -> Bool {
    bytes.isEmpty || send(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL)) == bytes.count
  }

  /// Waits for the server to end the connection; false if it sends something, or nothing in time.
  package func hasEnded() -> Bool {
    let count = recv(descriptor, &buffer, 1, 0)
    return received.isEmpty && (count == 0 || count < 0 && errno == ECONNRESET)
  }

  /// - Parameter request: Empty for the answer to an earlier one.
  /// - Returns: nil without an answer that has a `Content-Length` or chunks, or is `100 Continue`.
  package func ask(_ request: [UInt8]) -> Answer? {
    guard write(request) else { return nil }
    var end = received.firstRange(of: [13, 10, 13, 10])
    while end == nil, receive() { end = received.firstRange(of: [13, 10, 13, 10]) }
    guard let end else { return nil }
    let lines = received[..<end.lowerBound].split { $0 == 13 || $0 == 10 }.map {
      String(decoding: $0, as: UTF8.self)
    }
    var headers: [String: String] = [:]
    for pair in lines.dropFirst().map({ $0.split(separator: ":", maxSplits: 1) })
    where pair.count == 2 {
      headers[pair[0].lowercased()] = String(pair[1].drop { $0 == " " })
    }
    guard let status = Int(lines[0].dropFirst(9).prefix(3)) else { return nil }
    if headers["transfer-encoding"] == "chunked" {
      received.removeFirst(end.upperBound)
      return readChunks().map { Answer(status: status, headers: headers, text: $0) }
    }
    guard let length = status == 100 ? 0 : headers["content-length"].flatMap({ Int($0) })
    else { return nil }
    while received.count < end.upperBound + length { guard receive() else { return nil } }
    defer { received.removeFirst(end.upperBound + length) }
    return Answer(
      status: status, headers: headers,
      text: String(decoding: received[end.upperBound...].prefix(length), as: UTF8.self))
  }

  private func readChunks() -> String? {
    var body: [UInt8] = []
    while let length = readLine().flatMap({ Int($0, radix: 16) }) {
      while received.count < length { guard receive() else { return nil } }
      body += received.prefix(length)
      received.removeFirst(length)
      // The end of the chunk, or the trailers after the last one.
      while readLine()?.isEmpty == false {}
      if length == 0 { return String(decoding: body, as: UTF8.self) }
    }
    return nil
  }

  private func readLine() -> String? {
    while !received.contains(10), receive() {}
    guard let end = received.firstIndex(of: 10) else { return nil }
    defer { received.removeFirst(end + 1) }
    return String(decoding: received[..<end].dropLast(), as: UTF8.self)
  }

  private func receive() -> Bool {
    let count = recv(descriptor, &buffer, buffer.count, 0)
    if count > 0 { received += buffer[..<count] }
    return count > 0
  }
}
