import Foundation
import Replacements

/// `mutate MUTANTS OUTPUT MODULE SOURCE…`: writes copies of sources as one module, with every
/// mutant in its place behind a switch, and the list of the mutants.
@main
struct Mutate {
  static func main() throws {
    let arguments = Array(CommandLine.arguments.dropFirst())
    guard arguments.count > 3 else { throw CocoaError(.fileReadUnknown) }
    let list = try String(contentsOfFile: arguments[0], encoding: .utf8)
    let output = URL(fileURLWithPath: arguments[1])
    let sources = arguments[3...].map { Source(path: $0) }
    let copy = Copy(name: arguments[2], of: Set(sources.map(\.module)))
    var replacements = Replacement.parse(list)
    let renamings = renamings(in: list)
    for source in sources {
      var text = try String(contentsOfFile: source.path, encoding: .utf8)
      for place in replacements.indices where replacements[place].file == source.name {
        if replacements[place].apply(to: &text) { replacements[place].timesApplied += 1 }
      }
      for (old, new) in renamings { text = text.replacingOccurrences(of: old, with: new) }
      try write(
        copy.asOneModule(text), to: output.appending(path: "\(source.module)-\(source.name)"))
    }
    try write(Mutant.listing(of: replacements), to: output.appending(path: "Mutant.swift"))
  }

  /// The lines `renames OLD NEW`. They apply everywhere, after the mutants.
  private static func renamings(in list: String) -> [(old: String, new: String)] {
    list.split(separator: "\n").filter { $0.hasPrefix("renames ") }.compactMap { line in
      let words = line.split(separator: " ").map(String.init)
      return words.count == 3 ? (words[1], words[2]) : nil
    }
  }

  /// What has not changed stays as it is, and is not compiled anew.
  private static func write(_ text: String, to file: URL) throws {
    if let before = try? String(contentsOf: file, encoding: .utf8), before == text { return }
    try text.write(to: file, atomically: true, encoding: .utf8)
  }
}

/// `…/Sources/FOLDER/MODULE/…/NAME`
struct Source {
  var path: String
  var module: String
  var name: String

  init(path: String) {
    self.path = path
    let parts = path.split(separator: "/").map(String.init)
    let folder = parts.lastIndex(of: "Sources") ?? 0
    module = parts[min(folder + 2, parts.count - 1)]
    name = parts.last ?? ""
  }
}

/// The module that holds the copies: they see each other without being imported, and go by its
/// name. Everything in it is internal, so that what no test uses is not compiled to the end.
struct Copy {
  let name: String
  let modules: Set<String>

  init(name: String, of modules: Set<String>) {
    self.name = name
    self.modules = modules
  }

  func asOneModule(_ text: String) -> String {
    text.split(separator: "\n", omittingEmptySubsequences: false)
      .compactMap { line in line.contains("import ") ? imported(line) : qualified(line) }
      .map(isolated)
      .joined(separator: "\n")
  }

  private func imported(_ line: Substring) -> String? {
    guard let statement = line.firstMatch(of: /^(?:(?:public|package) )?import (\w+)$/) else {
      return String(line)
    }
    return modules.contains(String(statement.1)) ? nil : "import \(statement.1)"
  }

  private func qualified(_ line: Substring) -> String? {
    guard line.contains("Aion") else { return String(line) }
    return line.replacing(/\b(Aion\w+)\.(?=\w)/) { match -> String in
      let module = String(match.output.1)
      return modules.contains(module) ? "\(name)." : String(match.output.0)
    }.description
  }

  /// Without `public` and `package`, and the attributes that only they may have.
  private func isolated(_ line: String) -> String {
    var words = line.split(separator: " ", omittingEmptySubsequences: false)
    guard var place = words.firstIndex(where: { !$0.isEmpty }) else { return line }
    while place < words.count {
      switch words[place] {
      case "public", "package", "package(set)", "internal(set)", "@frozen", "@inlinable",
        "@usableFromInline":
        words.remove(at: place)
      case let word where word.hasPrefix("@"): place += 1
      default: return words.joined(separator: " ")
      }
    }
    return words.joined(separator: " ")
  }
}
