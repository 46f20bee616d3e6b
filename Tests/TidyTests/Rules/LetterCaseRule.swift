/// A disk that ignores letter case, as a Mac's does, merges names that differ in nothing else.
struct LetterCaseRule: Sendable {
  /// Also compares the folders on the way to each file.
  func findings(paths: [String]) -> [Finding] {
    var names: Set<String> = []
    for path in paths {
      let parts = path.split(separator: "/")
      for end in parts.indices { names.insert(parts[...end].joined(separator: "/")) }
    }
    return twins(among: names).map { finding(in: $0[0], $0) }
  }

  /// SwiftPM names a build folder after the module, in which a hyphen is an underscore.
  func findings(targets: [String]) -> [Finding] {
    twins(among: Set(targets.map { $0.replacing("-", with: "_") }))
      .map { finding(in: "Package.swift", $0) }
  }

  private func twins(among names: Set<String>) -> [[String]] {
    Dictionary(grouping: names.sorted()) { $0.lowercased() }.values.filter { $0.count > 1 }
      .sorted { $0[0] < $1[0] }
  }

  private func finding(in path: String, _ twins: [String]) -> Finding {
    let names = twins.joined(separator: " and ")
    return Finding(path: path, line: 1, advice: "\(names) differ only in case; rename one.")
  }
}
