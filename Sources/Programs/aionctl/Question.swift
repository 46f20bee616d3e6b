import AionOutput

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// Questions to the person who typed the command. Scripts are not asked.
enum Question {
  /// Whether a person can answer. A shell gives each command that is typed at a terminal its own
  /// process group, and commands of a script none.
  static var isPossible: Bool {
    isatty(STDIN_FILENO) == 1 && isatty(STDERR_FILENO) == 1 && getpgrp() == getpid()
  }

  /// - Returns: Whether the answer is yes. Everything else counts as no.
  static func ask(_ question: String) -> Bool {
    StandardError.print("\(question) [y/N] ", terminator: "")
    return ["y", "yes"].contains(readLine()?.lowercased())
  }
}
