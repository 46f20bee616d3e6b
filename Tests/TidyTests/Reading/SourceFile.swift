import Foundation

/// A Swift file, with its code and its comments told apart.
///
/// All three views have the same lines; what belongs to the other view is blank.
struct SourceFile: Sendable {
  /// Relative to the repository, such as `Sources/Core/AionRaft/Log/Entry.swift`.
  let path: String
  /// As written.
  let lines: [String]
  /// Without comments, and with string literals emptied.
  let code: [String]
  /// The comments alone.
  let comments: [String]

  init(path: String, text: String) {
    let split = CodeAndComments(of: text)
    self.path = path
    lines = text.linesKeepingEmpty
    code = split.code.linesKeepingEmpty
    comments = split.comments.linesKeepingEmpty
  }

  /// The target that owns the file, such as `AionRaft`.
  var target: String? {
    let parts = path.split(separator: "/")
    let place = isTest ? 1 : 2
    return parts.count > place + 1 ? String(parts[place]) : nil
  }

  var isTest: Bool { path.hasPrefix("Tests/") }

  /// A finding on the line with this number, counted from 0.
  func finding(at line: Int, _ advice: String) -> Finding {
    Finding(path: path, line: line + 1, advice: advice)
  }
}

extension String {
  /// Compares bytes, which takes a small part of the time of a regular expression.
  func contains(anyOf parts: [String]) -> Bool { parts.contains { strstr(self, $0) != nil } }

  var linesKeepingEmpty: [String] {
    var lines = split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    if lines.last == "" { lines.removeLast() }
    return lines
  }
}
