#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

extension LoopbackSocket {
  /// Makes it non-blocking, closes it on `exec`, and turns Nagle's algorithm off.
  package static func prepare(_ descriptor: Int32) {
    setNonBlocking(descriptor)
    sendWithoutDelay(descriptor)
  }

  /// Turns Nagle's algorithm off.
  package static func sendWithoutDelay(_ descriptor: Int32) {
    set(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, to: Int32(1))
  }

  static func setNonBlocking(_ descriptor: Int32) {
    _ = fcntl(descriptor, F_SETFL, fcntl(descriptor, F_GETFL) | O_NONBLOCK)
    _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
  }

  /// Lets a port be bound while old connections of it are in TIME_WAIT.
  static func allowReuse(_ descriptor: Int32) {
    set(descriptor, SOL_SOCKET, SO_REUSEADDR, to: Int32(1))
  }

  /// Closing sends a reset.
  static func resetWhenClosed(_ descriptor: Int32) {
    set(descriptor, SOL_SOCKET, SO_LINGER, to: linger(l_onoff: 1, l_linger: 0))
  }

  private static func set<Value>(
    _ descriptor: Int32, _ level: Int32, _ name: Int32, to value: Value
  ) {
    withUnsafeBytes(of: value) { bytes in
      _ = setsockopt(descriptor, level, name, bytes.baseAddress, socklen_t(bytes.count))
    }
  }
}
