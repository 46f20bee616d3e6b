#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// A descriptor to which `write(2)` is called until all bytes are written.
package struct OpenFile {
  /// Like `write(2)`, it returns the number of bytes written, or -1 and sets `errno`.
  package typealias Call = (Int32, UnsafeRawPointer?, Int) -> Int

  private let descriptor: Int32
  private let timeout: Int32?
  private let call: Call

  /// - Parameter timeout: The longest wait for a slow reader, in milliseconds; nil waits for ever.
  package init(_ descriptor: Int32, timeout: Int32? = nil, call: @escaping Call = write) {
    self.descriptor = descriptor
    self.timeout = timeout
    self.call = call
  }

  /// - Throws: `EAGAIN` after the timeout, otherwise the error of the system. A part of the bytes
  ///   may then be written.
  package func writeAll(_ bytes: [UInt8]) throws(OutputFailure) {
    var written = 0
    while written < bytes.count {
      guard hasRoom() else { throw OutputFailure(EAGAIN) }
      let count = bytes[written...].withUnsafeBytes {
        call(descriptor, $0.baseAddress, min($0.count, mostAtOnce))
      }
      if count > 0 {
        written += count
      } else if count == 0 {
        throw OutputFailure(EIO)
      } else if errno != EINTR, errno != EAGAIN {
        throw OutputFailure(errno)
      }
    }
  }

  /// A pipe with any room has room for `PIPE_BUF` bytes. Writing more could wait for the reader.
  private var mostAtOnce: Int { timeout == nil ? .max : Int(PIPE_BUF) }

  /// Waits for room. The next write reports any error of the descriptor.
  private func hasRoom() -> Bool {
    var file = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
    return poll(&file, 1, timeout ?? -1) != 0
  }
}
