import AionModel
import AionRaft
import AionWire

/// Makes log batches, and the chunks of snapshots. Each is one record of its file: a header and a
/// data frame. The frame of a log batch holds entries and at most one hard state (aion.v1.LogFile,
/// Docs/schema/aion/v1/log.proto).
///
/// The encoder reuses its memory: once the buffers have the size of the usual batch, it allocates
/// nothing.
final class BatchEncoder {
  private let compressor: FrameCompressor
  private let packed = ByteBuffer()
  private let records = ByteBuffer(capacity: 1 << 16)
  private var rare = WireWriter(reservingCapacity: 256)

  init?() {
    guard let compressor = FrameCompressor() else { return nil }
    self.compressor = compressor
  }

  /// Space for a header and its padding before the frame.
  static let headroom = PayloadHeader.length + PayloadHeader.unit

  /// Encodes and compresses a log batch. The frame is at `headroom` in `packed` until the next
  /// call.
  func pack(
    hardState: HardState?, entries: ArraySlice<Entry>
  ) -> (frameLength: Int, unpackedLength: Int)? {
    let capacity = entries.reduce(HardState.longestEncoding) { $0 + $1.longestEncoding }
    var writer = RecordWriter(records.reserve(capacity))
    if let hardState {
      rare.removeAll()
      rare.message(2) { hardState.encode(into: &$0) }
      rare.withUnsafeBytes { writer.append($0) }
    }
    for entry in entries where !writer.append(entry) {
      rare.removeAll()
      rare.message(1) { entry.encode(into: &$0) }
      rare.withUnsafeBytes { writer.append($0) }
    }
    return pack(writer.written)
  }

  /// Compresses the content of a frame, which the caller has encoded.
  func pack(_ payload: UnsafeRawBufferPointer) -> (frameLength: Int, unpackedLength: Int)? {
    let target = packed.reserve(Self.headroom + FrameCompressor.bound(payload.count))
    let room = UnsafeMutableRawBufferPointer(rebasing: target[Self.headroom...])
    guard let length = compressor.pack(payload, into: room) else { return nil }
    return (length, payload.count)
  }

  func frame(_ length: Int) -> UnsafeRawBufferPointer {
    UnsafeRawBufferPointer(rebasing: packed.bytes[Self.headroom..<(Self.headroom + length)])
  }

  /// Writes the header before the frame and returns both together, as they go into the file.
  func record(_ kind: HeaderFrame.Kind, _ header: PayloadHeader) -> UnsafeRawBufferPointer {
    let start = Self.headroom - PayloadHeader.length - header.padding
    let end = Self.headroom + header.frameLength.bytes
    let record = UnsafeMutableRawBufferPointer(rebasing: packed.bytes[start..<end])
    header.encode(kind, into: record)
    return UnsafeRawBufferPointer(record)
  }
}
