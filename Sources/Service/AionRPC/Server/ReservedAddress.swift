import NIOCore
import Synchronization

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// An address that is bound and not served yet: connections are refused. So a process finds out
/// that its address is taken before it founds or joins a group.
package final class ReservedAddress: Sendable {
  /// The address, with the port that the system chose if port 0 was requested.
  package let address: Address
  private let socket: Mutex<CInt?>

  /// Takes an address, if this process may listen there.
  ///
  /// - Throws: `ListenFault`: it is taken, not this machine's, reachable from others without TLS,
  ///   or the files of TLS are of no use.
  package init(
    _ address: Address, security: TransportSecurity, policy: AccessPolicy
  ) throws(ListenFault) {
    try Listener.check(address, security)
    do throws(TLSFault) { _ = try Keyring(security, policy) } catch { throw .tls(error) }
    do {
      let target = try SocketAddress.makeAddressResolvingHost(address.host, port: address.port)
      let (socket, port) = try Self.bind(to: target)
      self.address = Address(host: address.host, port: port)
      self.socket = Mutex(socket)
    } catch {
      throw .bind(address, systemReason(of: error))
    }
  }

  private init(_ address: Address, socket: CInt) {
    self.address = address
    self.socket = Mutex(socket)
  }

  /// Another descriptor of the same socket, which a listener may close.
  func duplicate() throws(ListenFault) -> ReservedAddress {
    let copy = socket.withLock { fcntl($0 ?? -1, F_DUPFD_CLOEXEC, 0) }
    guard copy >= 0 else {
      throw .bind(address, systemReason(of: IOError(errnoCode: errno, reason: "fcntl")))
    }
    return ReservedAddress(address, socket: copy)
  }

  /// Refuses connections again. Where the system cannot do that, they wait for the next listener.
  func stopListening() { socket.withLock { _ = shutdown($0 ?? -1, CInt(SHUT_RD)) } }

  deinit { if let socket = take() { _ = close(socket) } }

  /// The socket, to listen on.
  func take() -> CInt? { socket.withLock { $0.take() } }

  private static func bind(to target: SocketAddress) throws -> (socket: CInt, port: Int) {
    #if canImport(Glibc)
      // Closed on `exec` from the beginning: a process that another thread starts meanwhile would
      // otherwise keep the port.
      let stream = CInt(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue)
    #elseif canImport(Musl)
      let stream = SOCK_STREAM | SOCK_CLOEXEC
    #else
      let stream = SOCK_STREAM
    #endif
    let family = target.protocol == .inet6 ? AF_INET6 : AF_INET
    let socket = systemSocket(family, stream)
    guard socket >= 0 else { throw IOError(errnoCode: errno, reason: "socket") }
    do {
      _ = fcntl(socket, F_SETFD, FD_CLOEXEC)
      var on: CInt = 1
      let size = socklen_t(MemoryLayout<CInt>.size)
      _ = setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, size)
      let status = target.withSockAddr { bytes, length in
        systemBind(socket, bytes, socklen_t(length))
      }
      guard status == 0 else { throw IOError(errnoCode: errno, reason: "bind") }
      return (socket, try port(of: socket))
    } catch {
      _ = close(socket)
      throw error
    }
  }

  private static func port(of socket: CInt) throws -> Int {
    var storage = sockaddr_storage()
    var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
    let status = withUnsafeMutablePointer(to: &storage) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { getsockname(socket, $0, &length) }
    }
    guard status == 0 else { throw IOError(errnoCode: errno, reason: "getsockname") }
    // The port has the same offset in both address families.
    return withUnsafeBytes(of: &storage) {
      Int(UInt16(bigEndian: $0.loadUnaligned(fromByteOffset: 2, as: UInt16.self)))
    }
  }
}

private func systemSocket(_ family: CInt, _ type: CInt) -> CInt { socket(family, type, 0) }

private func systemBind(
  _ socket: CInt, _ address: UnsafePointer<sockaddr>, _ length: socklen_t
) -> CInt {
  bind(socket, address, length)
}
