import AionModel
import CCRC32C
import NIOCore

// A frame on the wire, little-endian; TLS or not, so that a header is checked before it is used
// and a payload before it is decoded.
//
// | offset | bytes | what                                                              |
// |-------:|------:|-------------------------------------------------------------------|
// |      0 |     4 | length of the payload                                             |
// |      4 |     1 | kind (FrameKind)                                                  |
// |      5 |     3 | zero                                                              |
// |      8 |     8 | exchange                                                          |
// |     16 |     4 | CRC-32C of the payload                                            |
// |     20 |     4 | CRC-32C of bytes 0 to 19                                          |
// |     24 |     … | payload                                                           |

/// The fixed part of a frame.
struct FrameHeader: Hashable {
  static let length = 24

  var payloadLength: Int
  var kind: FrameKind
  var exchange: ExchangeID
  var payloadChecksum: UInt32
}

extension FrameHeader {
  init(_ kind: FrameKind, exchange: ExchangeID, payload: UnsafeRawBufferPointer) {
    payloadLength = payload.count
    self.kind = kind
    self.exchange = exchange
    payloadChecksum = checksum(payload)
  }

  func append(to bytes: inout [UInt8]) {
    var header: (UInt64, UInt64, UInt64) = (0, 0, 0)
    withUnsafeMutableBytes(of: &header) { header in
      header.store(UInt32(payloadLength).littleEndian, at: 0)
      header.store(UInt32(kind.rawValue).littleEndian, at: 4)
      header.store(exchange.rawValue.littleEndian, at: 8)
      header.store(payloadChecksum.littleEndian, at: 16)
      header.store(checksum(UnsafeRawBufferPointer(rebasing: header[..<20])).littleEndian, at: 20)
      bytes.append(contentsOf: UnsafeBufferPointer(header.assumingMemoryBound(to: UInt8.self)))
    }
  }

  /// Looks at the next header without taking it from the buffer; nil when it is not all there.
  init?(peekingInto buffer: ByteBuffer, limit: ByteCount) throws(FrameFault) {
    guard buffer.readableBytes >= Self.length else { return nil }
    let header = buffer.withUnsafeReadableBytes { bytes in
      Result { () throws(FrameFault) in try FrameHeader(bytes, limit: limit) }
    }
    self = try header.get()
  }

  private init(_ bytes: UnsafeRawBufferPointer, limit: ByteCount) throws(FrameFault) {
    let own = checksum(UnsafeRawBufferPointer(rebasing: bytes[..<20]))
    guard own == bytes.field(at: 20, as: UInt32.self) else { throw .headerChecksum }
    let length = ByteCount(Int(bytes.field(at: 0, as: UInt32.self)))
    guard length <= limit else { throw .tooLong(length, limit: limit) }
    guard let kind = FrameKind(rawValue: bytes[4]) else { throw .unknownKind(bytes[4]) }
    guard bytes[5] | bytes[6] | bytes[7] == 0 else { throw .reservedBytes }
    payloadLength = length.bytes
    self.kind = kind
    exchange = ExchangeID(bytes.field(at: 8, as: UInt64.self))
    payloadChecksum = bytes.field(at: 16, as: UInt32.self)
  }
}

func checksum(_ bytes: UnsafeRawBufferPointer) -> UInt32 {
  aion_crc32c(0, bytes.baseAddress, bytes.count)
}

extension UnsafeMutableRawBufferPointer {
  fileprivate func store(_ value: some FixedWidthInteger, at offset: Int) {
    storeBytes(of: value, toByteOffset: offset, as: type(of: value))
  }
}

extension UnsafeRawBufferPointer {
  fileprivate func field<Value: FixedWidthInteger & BitwiseCopyable>(
    at offset: Int, as type: Value.Type
  ) -> Value {
    Value(littleEndian: loadUnaligned(fromByteOffset: offset, as: type))
  }
}
