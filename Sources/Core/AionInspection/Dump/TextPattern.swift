import Dispatch
import Synchronization

/// The text or the regular expression that a line must contain.
package struct TextPattern: Sendable {
  private let text: [UInt8]
  /// Nil for plain text without special characters.
  private let expression: Expression?

  // A compiled expression is immutable, so several threads may use it, but its type does not say
  // so. An object is cheap to copy, which happens for each line.
  private final class Expression: @unchecked Sendable {
    let regex: Regex<AnyRegexOutput>
    /// The numbers of lines that matching has begun and finished with.
    let begun = Atomic(0)
    let finished = Atomic(0)

    init(_ regex: Regex<AnyRegexOutput>) { self.regex = regex }
  }

  /// - Throws: The reason why the regular expression is invalid.
  package init(_ pattern: String) throws {
    text = Array(pattern.utf8)
    let isPlain = !pattern.contains { #"\^$.|?*+()[]{}"#.contains($0) }
    expression = isPlain ? nil : Expression(try Regex(pattern))
  }

  func matches(_ line: ArraySlice<UInt8>) -> Bool {
    guard let expression else { return contains(line) }
    expression.begun.add(1, ordering: .relaxed)
    defer { expression.finished.add(1, ordering: .relaxed) }
    return String(decoding: line, as: UTF8.self).contains(expression.regex)
  }

  /// Calls `stalled` on another thread once the expression has worked on one line for so many
  /// seconds. Nested repetitions can take years, and nothing interrupts a match.
  package func watch(seconds: Int, stalled: @escaping @Sendable () -> Void) {
    guard let expression else { return }
    // A queue of its own gets a thread also while all processors match.
    DispatchQueue(label: "pattern").async {
      let never = DispatchSemaphore(value: 0)
      var (last, count) = (0, 0)
      while count < seconds {
        _ = never.wait(timeout: .now() + 1)
        let begun = expression.begun.load(ordering: .relaxed)
        let finished = expression.finished.load(ordering: .relaxed)
        (last, count) = (finished, finished == last && begun > finished ? count + 1 : 0)
      }
      stalled()
    }
  }

  private func contains(_ line: ArraySlice<UInt8>) -> Bool {
    guard let first = text.first else { return true }
    guard line.count >= text.count else { return false }
    let lastStart = line.endIndex - text.count
    return line[...lastStart].indices.contains { place in
      line[place] == first && line[place..<(place + text.count)].elementsEqual(text)
    }
  }
}
