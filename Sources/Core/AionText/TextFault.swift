/// The first line of a file that cannot be read as text.
package struct TextFault: Error, Hashable, Sendable, CustomStringConvertible {
  package enum Reason: Hashable, Sendable, CustomStringConvertible {
    case notUTF8
    /// It begins with the byte-order mark of UTF-16.
    case utf16
    case nul
    case tooLong(bytes: Int)

    package var description: String {
      switch self {
      case .notUTF8: "text that is not UTF-8"
      case .utf16: "text in UTF-16"
      case .nul: "a NUL character"
      case .tooLong(let bytes): "longer than \(bytes) bytes"
      }
    }
  }

  /// The number of the line, from 1.
  package let line: Int
  package let reason: Reason

  package var description: String {
    switch reason {
    case .notUTF8, .utf16, .nul: "line \(line): \(reason); save the file as UTF-8"
    case .tooLong: "line \(line): \(reason)"
    }
  }
}
