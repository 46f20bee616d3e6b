import AionModel

extension String {
  /// The line, broken at blanks; further lines are indented. A longer word stays whole, and a
  /// command that does not fit begins a line, so that it can be copied.
  ///
  /// - Parameter width: Nil for no limit.
  package func wrapped(to width: Int?) -> String {
    guard let width, columns > width else { return self }
    let indent = "    "
    var lines: [String] = []
    for word in split(separator: " ", omittingEmptySubsequences: false) {
      let needed =
        word == "aionctl" ? self[word.startIndex...].prefix { !";,)".contains($0) } : word
      if let last = lines.last, last.columns + 1 + String(needed).columns <= width {
        lines[lines.count - 1] += " " + word
      } else if lines.isEmpty || !word.isEmpty {
        lines.append((lines.isEmpty ? "" : indent) + word)
      }
    }
    return lines.joined(separator: "\n")
  }
}
