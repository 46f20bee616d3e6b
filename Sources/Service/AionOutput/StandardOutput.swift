import Synchronization

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The standard output of a program that a person or a script has started.
///
/// A program whose output is lost ends: silently if the reader has ended, as in `… | head`,
/// otherwise with a message on standard error and the code 74 (`EX_IOERR`). It ends with `exit`, so
/// cleanup needs `atexit`; `defer` does not run.
package enum StandardOutput {
  /// Guards the output, and says whether there has been any.
  private static let lock = Mutex(false)

  package static var isUsed: Bool { lock.withLock { $0 } }

  /// The columns of the terminal; nil for a pipe or a file, where a record must stay on one line.
  package static let width: Int? = {
    var size = winsize()
    guard ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0 else { return nil }
    return size.ws_col == 0 ? 80 : max(Int(size.ws_col), 40)
  }()

  /// Writes a text and its terminator without interruption by other threads.
  package static func print(_ text: String, terminator: String = "\n") {
    write(Array((text + terminator).utf8))
  }

  /// Writes bytes without interruption by other threads.
  package static func write(_ bytes: [UInt8]) {
    lock.withLock { isUsed in
      isUsed = true
      do throws(OutputFailure) { try OpenFile(STDOUT_FILENO).writeAll(bytes) } catch {
        // The lock is kept, so that no other thread does the same.
        exit(exitCode(explaining: error))
      }
    }
  }

  /// Ends the program as `write` does if the reader has ended. For a program that waits for
  /// something to write.
  package static func endIfReaderIsGone() {
    var file = pollfd(fd: STDOUT_FILENO, events: 0, revents: 0)
    guard poll(&file, 1, 0) > 0, file.revents & Int16(POLLERR) != 0 else { return }
    exit(exitCode(explaining: OutputFailure(EPIPE)))
  }

  static func exitCode(explaining failure: OutputFailure) -> Int32 {
    // The code that a shell reports for `cat`, which the signal ends.
    if failure.isReaderGone { return 128 + SIGPIPE }
    let program = CommandLine.arguments.first?.split(separator: "/").last ?? "error"
    StandardError.print("\(program): cannot write standard output: \(failure)")
    return EX_IOERR
  }
}
