import AionModel

/// Decompresses data frames and decodes the log batches in them.
final class BatchDecoder {
  /// The minimum length of an entry: tag, length, index and term.
  static let shortestEntry = 6

  /// Whether batches are decoded without commands, as `LogScanner.leavesOutCommands` describes.
  var leavesOutCommands = false

  private let decompressor: FrameDecompressor
  private let unpacked = ByteBuffer()

  init?() {
    guard let decompressor = FrameDecompressor() else { return nil }
    self.decompressor = decompressor
  }

  /// Decompresses a verified frame. The result is valid until the next call.
  func unpack(
    _ frame: UnsafeRawBufferPointer, _ length: ByteCount
  ) throws(LogDamage.Finding) -> UnsafeRawBufferPointer {
    let target = UnsafeMutableRawBufferPointer(
      rebasing: unpacked.reserve(length.bytes)[..<length.bytes])
    try decompressor.unpack(frame, into: target)
    return UnsafeRawBufferPointer(target)
  }

  /// Decodes a batch and checks it against the header.
  func decode(
    _ frame: UnsafeRawBufferPointer, _ header: PayloadHeader
  ) throws(LogDamage.Finding) -> LogBatch {
    let payload = try unpack(frame, header.unpackedLength)
    return try LogBatch(decoding: payload, header, leavingOutCommands: leavesOutCommands)
  }
}
