import AionRPC
import NIOCore

extension ByteBuffer {
  mutating func writeFrame(_ frame: Frame) {
    var encoder = FrameEncoder()
    encoder.add(frame)
    writeBytes(encoder.bytes)
  }
}
