import AionOutput
import Foundation

/// Prints finished steps on lines of their own, and progress on one line that is overwritten.
///
/// With `--json` all this goes to standard error, and standard output gets one object.
final class Narrator {
  private let isJSON: Bool
  private let isTerminal: Bool
  private var hasProgressLine = false

  init(json: Bool) {
    isJSON = json
    isTerminal = isatty(json ? STDERR_FILENO : STDOUT_FILENO) == 1
  }

  func title(_ text: String) { line("\n\(bold(text))") }

  func done(_ text: String) { line("  ✓ \(text)") }

  func note(_ text: String) { line("    \(text)") }

  /// Prints a line that the next one overwrites; prints nothing if there is no terminal.
  func progress(_ text: String) {
    guard isTerminal else { return }
    write("\r\u{1B}[2K  … \(text)")
    hasProgressLine = true
  }

  func line(_ text: String) {
    if hasProgressLine { write("\r\u{1B}[2K") }
    hasProgressLine = false
    write(text + "\n")
  }

  private func bold(_ text: String) -> String {
    isTerminal ? "\u{1B}[1m\(text)\u{1B}[0m" : text
  }

  private func write(_ text: String) {
    if isJSON {
      StandardError.print(text, terminator: "")
    } else {
      StandardOutput.print(text, terminator: "")
    }
  }
}

/// `1234567` as `1,234,567`.
func grouped(_ count: Int) -> String {
  var digits = Array(String(count))
  var position = digits.count - 3
  while position > 0 {
    digits.insert(",", at: position)
    position -= 3
  }
  return String(digits)
}

extension Duration {
  /// `1.2 s` or `340 ms`
  var rounded: String {
    let milliseconds = Int(self / .milliseconds(1))
    return milliseconds < 1_000
      ? "\(milliseconds) ms" : String(format: "%.1f s", Double(milliseconds) / 1_000)
  }
}

/// `1 role`, `1,024 roles`.
func counted(_ count: Int, _ noun: String) -> String {
  "\(grouped(count)) \(noun)\(count == 1 ? "" : "s")"
}
