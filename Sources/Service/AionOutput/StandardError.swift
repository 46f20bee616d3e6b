import Synchronization

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The standard error of a program, written by any thread. Text that cannot be written is dropped.
package enum StandardError {
  private static let lock = Mutex(())

  /// Writes a text and its terminator without interruption by other threads.
  package static func print(_ text: String, terminator: String = "\n") {
    let text = terminator == "\n" ? JSONMessages.line(text) : text
    lock.withLock { _ in try? OpenFile(STDERR_FILENO).writeAll(Array((text + terminator).utf8)) }
  }
}
