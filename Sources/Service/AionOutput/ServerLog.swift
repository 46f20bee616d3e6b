import Synchronization

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The log of a server: lines on standard error, written by any thread.
///
/// The server continues when the reader of its log ends or hangs, or when the disk is full. It then
/// drops the lines that cannot be written.
package final class ServerLog: Sendable {
  /// The log of this process.
  package static let standard = ServerLog(STDERR_FILENO)

  private let descriptor: Int32
  private let hasHungReader = Mutex(false)

  /// In milliseconds, and shorter than an election timeout. Only the first line waits for a hung
  /// reader; later lines are dropped at once until there is room again.
  private static let timeout: Int32 = 100

  package init(_ descriptor: Int32) { self.descriptor = descriptor }

  /// - Parameter line: Includes the line terminator.
  package func write(_ line: String) {
    hasHungReader.withLock { hasHungReader in
      let file = OpenFile(descriptor, timeout: hasHungReader ? 0 : Self.timeout)
      do throws(OutputFailure) {
        try file.writeAll(Array(line.utf8))
        hasHungReader = false
      } catch {
        hasHungReader = error.number == EAGAIN
      }
    }
  }
}
