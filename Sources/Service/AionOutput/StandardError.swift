import Dispatch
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
  /// Whether the last line shows an activity, which other text replaces.
  private static let showsActivity = Mutex(false)
  /// Returns to the start of the line, and erases it.
  private static let erase = "\r\u{1B}[K"

  /// Writes a text and its terminator without interruption by other threads.
  package static func print(_ text: String, terminator: String = "\n") {
    let text = terminator == "\n" ? JSONMessages.line(text) : text
    write(text + terminator, isActivity: false)
  }

  fileprivate static func write(_ text: String, isActivity: Bool) {
    showsActivity.withLock { wasShown in
      try? OpenFile(STDERR_FILENO).writeAll(Array(((wasShown ? erase : "") + text).utf8))
      wasShown = isActivity
    }
  }
}

/// Shows at a terminal what a long step does, and for how many seconds it has run.
package struct Activity {
  private let queue = DispatchQueue(label: "activity")
  private let timer: any DispatchSourceTimer

  package init(_ words: String) {
    timer = DispatchSource.makeTimerSource(queue: queue)
    let start = ContinuousClock.now
    if isatty(STDERR_FILENO) == 1, !JSONMessages.isOn {
      timer.schedule(deadline: .now() + 1, repeating: 1)
      timer.setEventHandler { @Sendable in
        let seconds = (ContinuousClock.now - start).components.seconds
        StandardError.write("\(words): \(seconds) s", isActivity: true)
      }
    }
    timer.resume()
  }

  /// Erases the line.
  package func end() {
    timer.cancel()
    queue.sync { StandardError.write("", isActivity: false) }
  }

  package static func during<Value, Failure>(
    _ words: String, _ body: () throws(Failure) -> Value
  ) throws(Failure) -> Value {
    let activity = Activity(words)
    defer { activity.end() }
    return try body()
  }
}
