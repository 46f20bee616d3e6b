#if os(Linux)
  #if canImport(Glibc)
    import Glibc
  #else
    import Musl
  #endif

  /// A filter of system calls (seccomp) may kill the process for a call that is newer than the
  /// filter. So the log does not call `cachestat` (Linux 6.5) under any filter.
  package enum SystemCallFilter {
    /// Whether the thread that asks first has a filter; true if the system does not tell.
    package static let isPresent = isPresent(inStatus: status())

    /// - Parameter status: The text of `/proc/thread-self/status`.
    package static func isPresent(inStatus status: [UInt8]) -> Bool {
      !status.split(separator: UInt8(ascii: "\n")).contains { $0.elementsEqual("Seccomp:\t0".utf8) }
    }

    private static func status() -> [UInt8] {
      let file = open("/proc/thread-self/status", O_RDONLY | O_CLOEXEC)
      guard file >= 0 else { return [] }
      defer { close(file) }
      var text = [UInt8](repeating: 0, count: 8_192)
      let count = read(file, &text, text.count)
      return Array(text.prefix(max(0, count)))
    }
  }
#endif
