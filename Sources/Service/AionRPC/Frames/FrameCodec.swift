public import AionModel
public import AionWire
package import NIOCore

/// Cuts a stream of bytes into frames.
package struct FrameDecoder {
  /// The longest payload; small until the other side has introduced itself.
  package var limit: ByteCount
  /// The beginning of a frame.
  private var received = ByteBuffer()

  package init(limit: ByteCount) { self.limit = limit }

  /// The memory that is held for an incomplete frame.
  package var room: ByteCount { ByteCount(received.capacity) }

  /// Whether all received bytes were complete frames, and were taken.
  package var isEmpty: Bool { received.readableBytes == 0 }

  /// The length of the incomplete frame's payload, once its header has arrived.
  var expectedLength: Int? {
    (try? FrameHeader(peekingInto: received, limit: limit))?.payloadLength
  }

  /// Adds received bytes. `next` returns the complete frames.
  package mutating func add(_ bytes: inout ByteBuffer) {
    if received.readableBytes == 0 { swap(&received, &bytes) } else { received.writeBuffer(&bytes) }
  }

  /// The same, for callers with a socket of their own.
  package mutating func add(_ bytes: UnsafeRawBufferPointer) { received.writeBytes(bytes) }

  /// - Throws: Further bytes cannot be read after an error.
  package mutating func next() throws(FrameFault) -> Frame? {
    let frame = try Self.decode(&received, limit: limit)
    // The rest is the beginning of the next frame; it does not keep the memory of everything that
    // was received.
    if frame == nil, received.readerIndex > 0 {
      received = received.readableBytes == 0 ? ByteBuffer() : ByteBuffer(buffer: received)
    }
    return frame
  }

  /// Takes the first frame of a buffer; nil when it is not all there.
  package static func decode(
    _ buffer: inout ByteBuffer, limit: ByteCount
  ) throws(FrameFault) -> Frame? {
    guard let header = try FrameHeader(peekingInto: buffer, limit: limit),
      buffer.readableBytes >= FrameHeader.length + header.payloadLength
    else { return nil }
    buffer.moveReaderIndex(forwardBy: FrameHeader.length)
    guard let payload = buffer.readBytes(length: header.payloadLength) else {
      preconditionFailure("\(buffer.readableBytes) bytes, not \(header.payloadLength)")
    }
    guard payload.withUnsafeBytes(checksum) == header.payloadChecksum else {
      throw FrameFault.payloadChecksum(header.kind, header.exchange)
    }
    return Frame(header.kind, exchange: header.exchange, payload: payload)
  }
}

/// Frames as bytes, one after the other.
package struct FrameEncoder {
  package private(set) var bytes: [UInt8] = []

  package init() {}

  package mutating func add(_ frame: Frame) {
    frame.payload.withUnsafeBytes { add(frame.kind, exchange: frame.exchange, payload: $0) }
  }

  mutating func add(_ kind: FrameKind, exchange: ExchangeID, payload: UnsafeRawBufferPointer) {
    let end = bytes.count + FrameHeader.length + payload.count
    if end > bytes.capacity { bytes.reserveCapacity(max(end, 2 * bytes.count)) }
    FrameHeader(kind, exchange: exchange, payload: payload).append(to: &bytes)
    bytes.append(contentsOf: payload.assumingMemoryBound(to: UInt8.self))
  }

  /// Removes all bytes, and keeps the memory.
  mutating func removeAll() { bytes.removeAll(keepingCapacity: true) }

  /// Hands out the bytes added since the last call.
  package mutating func drain<Result>(
    _ body: (UnsafeRawBufferPointer) throws -> Result
  ) rethrows -> Result {
    defer { removeAll() }
    return try bytes.withUnsafeBytes(body)
  }
}

/// Why received bytes cannot be read. The connection is then closed, since nothing after them can
/// be trusted.
public enum FrameFault: Error, Hashable, Sendable, CustomStringConvertible {
  /// The header's checksum does not hold: noise, another protocol, or TLS where none is spoken.
  case headerChecksum
  case payloadChecksum(FrameKind, ExchangeID)
  case unknownKind(UInt8)
  /// Bytes that must be zero are not: a later version, or a bug.
  case reservedBytes
  case tooLong(ByteCount, limit: ByteCount)
  /// A frame that is not allowed at this point of the conversation.
  case unexpected(FrameKind)
  case undecodable(FrameKind, WireError)
  /// A caller that connected and sent no hello in time.
  case silent

  public var description: String {
    switch self {
    case .headerChecksum:
      "a frame's header does not hold; is the other side speaking TLS, or another protocol?"
    case .payloadChecksum(let kind, let exchange):
      "the payload of a \(kind) frame (exchange \(exchange)) was damaged on the way"
    case .unknownKind(let raw): "frame of unknown kind \(raw); is the other side newer?"
    case .reservedBytes: "reserved bytes of a frame are not zero; is the other side newer?"
    case .tooLong(let length, let limit): "a frame of \(length), at most \(limit) is allowed"
    case .unexpected(let kind): "a \(kind) frame where none may come"
    case .undecodable(let kind, let error): "a \(kind) frame cannot be read: \(error)"
    case .silent: "the other side did not introduce itself in time"
    }
  }
}
