import Foundation

/// Lines of a source, and those that stand in their place in the copy; a mutant may need several.
package struct Replacement {
  /// Of the mutant; `-` for what only makes mutants possible.
  package var name: String
  package var file: String
  var original: String
  var mutated: String
  /// Once, unless the source has changed or two modules have a file of that name and both hold it.
  package var timesApplied = 0

  /// Blocks of `mutant NAME in FILE`, the original lines, `becomes`, the lines in their place,
  /// `end`.
  package static func parse(_ text: String) -> [Replacement] {
    var replacements: [Replacement] = []
    var lines = text.split(separator: "\n", omittingEmptySubsequences: false)[...]
    while let line = lines.popFirst() {
      let words = line.split(separator: " ")
      guard words.count == 4, words[0] == "mutant", words[2] == "in" else { continue }
      let original = lines.prefix { $0 != "becomes" }
      lines = lines.dropFirst(original.count + 1)
      let mutated = lines.prefix { $0 != "end" }
      lines = lines.dropFirst(mutated.count + 1)
      replacements.append(
        Replacement(
          name: String(words[1]), file: String(words[3]),
          original: original.joined(separator: "\n"), mutated: mutated.joined(separator: "\n")))
    }
    return replacements
  }

  /// Tells whether the original stood there, once.
  package func apply(to text: inout String) -> Bool {
    guard text.components(separatedBy: original).count == 2 else { return false }
    text = text.replacingOccurrences(of: original, with: mutated)
    return true
  }
}
