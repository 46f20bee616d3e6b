import Replacements

/// Each patch of a `Mutants.txt` has exactly one place in the sources. Only the long run compiles
/// the mutants, so it would find a stale one long after the change.
struct MutantRule: Sendable {
  let sources: [SourceFile]

  func findings(inList path: String, text: String) -> [Finding] {
    let modules = words(after: "copies", in: text)
    let omitted = words(after: "omits", in: text).map { "/" + $0 }
    var copies: [String: [String]] = [:]
    for file in sources
    where modules.contains(file.target ?? "") && !file.path.contains(anyOf: omitted) {
      let name = String(file.path.split(separator: "/").last ?? "")
      copies[name, default: []].append(file.lines.joined(separator: "\n"))
    }
    // In their order, because an earlier patch may change the place of a later one.
    return Replacement.parse(text).compactMap { patch in
      var texts = copies[patch.file] ?? []
      let places = texts.indices.count { patch.apply(to: &texts[$0]) }
      copies[patch.file] = texts
      guard places != 1 else { return nil }
      return Finding(
        path: path, line: 1,
        advice: "mutant \(patch.name) must match \(patch.file) once; quote today's lines.")
    }
  }

  private func words(after first: String, in text: String) -> [String] {
    text.linesKeepingEmpty.filter { $0.hasPrefix(first + " ") }
      .flatMap { $0.split(separator: " ").dropFirst().map(String.init) }
  }
}
