package import NIOCore
import NIOSSL

extension Channel {
  /// Closes the socket of a server, without waiting for the client to acknowledge the end of TLS.
  /// Any thread may call it.
  package func abort() {
    guard eventLoop.inEventLoop else {
      if isActive { eventLoop.execute { self.abort() } }
      return
    }
    let tls = try? pipeline.syncOperations.context(handlerType: NIOSSLServerHandler.self)
    close(promise: nil)
    tls?.close(promise: nil)
  }
}
