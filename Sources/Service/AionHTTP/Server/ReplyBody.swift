import AionRPC
import NIOCore

/// The bytes of an answer. Long parts are not copied, so all watchers of a change share one
/// encoding of it.
struct ReplyBody: Sendable {
  private var parts: [[UInt8]]
  private(set) var count: Int

  init(_ bytes: [UInt8]) {
    parts = [bytes]
    count = bytes.count
  }

  var longParts: [[UInt8]] { parts.filter(Self.isLong) }

  private static func isLong(_ part: [UInt8]) -> Bool { part.count > MemoryBudget.smallLength }

  mutating func append(_ bytes: [UInt8]) {
    count += bytes.count
    let last = parts.count - 1
    if Self.isLong(bytes) || Self.isLong(parts[last]) {
      parts.append(bytes)
    } else {
      parts[last] += bytes
    }
  }

  /// The bytes for one write.
  func chunk(at offset: Int) -> ByteBuffer {
    let length = min(count - offset, MemoryBudget.chunkLength)
    var chunk = ByteBufferAllocator().buffer(capacity: length)
    var skipped = offset
    for part in parts {
      chunk.writeBytes(part.dropFirst(skipped).prefix(length - chunk.readableBytes))
      skipped = max(0, skipped - part.count)
    }
    return chunk
  }
}
