import AionFiles

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The reason why output was not written.
package struct OutputFailure: Error, Hashable, Sendable, CustomStringConvertible {
  /// The system's `errno`, such as `ENOSPC`.
  package let number: Int32

  package init(_ number: Int32) { self.number = number }

  /// Whether the process at the other end of a pipe has ended.
  var isReaderGone: Bool { number == EPIPE }

  package var description: String { SystemError(number).description }
}
