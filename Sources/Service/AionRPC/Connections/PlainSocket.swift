import NIOCore
import NIOSSL

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The socket of a channel without TLS. The channel owns it: it is valid on the channel's event
/// loop, until the channel becomes inactive.
struct PlainSocket: Sendable {
  private let descriptor: Int32

  /// nil with TLS, and for a channel that has no socket.
  init?(of channel: any Channel) {
    let operations = channel.pipeline.syncOperations
    guard (try? operations.handler(type: NIOSSLHandler.self)) == nil,
      let descriptor = try? operations.withUnsafeTransportIfAvailable(
        of: NIOBSDSocket.Handle.self, { $0 })
    else { return nil }
    self.descriptor = descriptor
  }

  /// Never blocks. SwiftNIO has turned off `SIGPIPE` for its sockets.
  ///
  /// - Returns: The number of bytes that the kernel took; 0 after an error.
  func write(_ bytes: [UInt8]) -> Int {
    bytes.withUnsafeBytes { max(0, send(descriptor, $0.baseAddress, $0.count, 0)) }
  }

  /// Another descriptor of the socket, which keeps it open when the channel is closed.
  func copy() -> Int32? {
    let copy = fcntl(descriptor, F_DUPFD_CLOEXEC, 0)
    return copy >= 0 ? copy : nil
  }
}
