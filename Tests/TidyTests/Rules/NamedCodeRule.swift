import Foundation

/// A page that walks through the code names only files and declarations that are there.
///
/// A row of such a page is an item of a numbered list. It ends with some names and the file in
/// `Sources` that declares them, in parentheses.
struct NamedCodeRule {
  /// The code of a Swift file, by its path relative to the repository; `nil` where there is none.
  let code: (String) -> [String]?

  struct Row: Equatable {
    var line: Int
    var file: String
    var names: [String]
  }

  func rows(inPage page: String) -> [Row] {
    page.linesKeepingEmpty.enumerated().compactMap { line, text in
      guard text.first?.isNumber == true, text.hasSuffix(".swift`)"),
        let place = text.firstMatch(of: place)
      else { return nil }
      return Row(
        line: line, file: "Sources/" + place.2,
        names: place.1.matches(of: name).map { String($0.1) })
    }
  }

  func findings(inPage path: String, text page: String) -> [Finding] {
    rows(inPage: page).flatMap { row in
      advice(on: row).map { Finding(path: path, line: row.line + 1, advice: $0) }
    }
  }

  private func advice(on row: Row) -> [String] {
    guard let code = code(row.file) else { return ["\(row.file) is not there; correct the row."] }
    guard !row.names.isEmpty else { return ["the row names nothing in \(row.file); name it."] }
    let declared = Set(code.flatMap { $0.matches(of: declaration).map { String($0.1) } })
    return row.names.filter { !declared.contains($0) }.map {
      "\(row.file) declares no `\($0)`; correct the row."
    }
  }

  private let place = /\(([^()]*)in `([^`]+\.swift)`\)$/
  private let name = /`(\w+)`/
  private let declaration =
    /\b(?:func|struct|class|enum|protocol|actor|typealias|case|let|var)\s+(\w+)/
}
