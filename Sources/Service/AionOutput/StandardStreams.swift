#if canImport(Glibc)
  @preconcurrency import Glibc
#elseif canImport(Musl)
  @preconcurrency import Musl
#else
  @preconcurrency import Darwin
#endif

/// The three files that a process has when it starts.
package enum StandardStreams {
  /// Prepares the standard streams; every program calls this first.
  ///
  /// A write to a reader that has ended then fails, instead of raising a signal. The signal would
  /// end a server, or leave behind processes that a program has started.
  package static func prepare() {
    keepNumbers()
    signal(SIGPIPE, SIG_IGN)
    atexit { StandardStreams.checkBuffered() }
  }

  /// If one of them was closed (`2>&-`), the next file to be opened would get its number, and lines
  /// of the log would be written into a data file.
  private static func keepNumbers() {
    for descriptor in STDIN_FILENO...STDERR_FILENO where fcntl(descriptor, F_GETFD) == -1 {
      // Opened in the wrong direction, so that using it fails as if it were closed.
      _ = open("/dev/null", descriptor == STDIN_FILENO ? O_WRONLY : O_RDONLY)
    }
  }

  /// `--help` and similar output goes through the C library, which reports only here that it could
  /// not write.
  private static func checkBuffered() {
    let isFlushed = fflush(stdout) == 0
    let number = isFlushed ? EIO : errno
    guard !isFlushed || ferror(stdout) != 0 else { return }
    _exit(StandardOutput.exitCode(explaining: OutputFailure(number)))
  }
}
