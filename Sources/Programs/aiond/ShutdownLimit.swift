import AionCluster
import Logging

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// Ends the process if closing takes too long, because a disk that hangs would block it for ever.
/// All acknowledged writes are synced by then.
struct ShutdownLimit {
  let time: Duration
  let logger: Logger

  /// Called when a signal ends the process.
  func begin() {
    // It has its own thread, because all others may be waiting for the disk.
    _ = DedicatedThread.start { [time, logger] in
      let end = ContinuousClock.now + time
      // A signal that this thread handles ends a sleep early.
      while ContinuousClock.now < end { usleep(100_000) }
      logger.critical(
        """
        not closed within \(Int(time / .seconds(1))) s: the disk does not answer, or the process \
        lacks CPU time. It ends anyway; no acknowledged write is lost
        """)
      _exit(EX_IOERR)
    }
  }
}
