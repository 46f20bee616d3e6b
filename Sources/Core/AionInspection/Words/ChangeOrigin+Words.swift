import AionCatalog
import AionText

extension ChangeOrigin {
  /// The text after the commands: `; by admin, from 10.0.0.7; because "ticket 812"`.
  var words: String { Self.words(author, cause) }

  static func words(_ author: Author?, _ cause: String?) -> String {
    (author.map { "; by \(line($0.description))" } ?? "")
      + (cause.map { "; because \(quoted($0))" } ?? "")
  }

  /// Escapes control characters. Quotation marks stay: a token has its name in them.
  private static func line(_ text: String) -> String {
    text.split(separator: "\"", omittingEmptySubsequences: false)
      .map { escaped(String($0)) }.joined(separator: "\"")
  }
}

extension ChangeOrigin.Author {
  var fields: JSONValue {
    .object([
      .init("role", .text(role)), .init("credential", .text(credential)),
      .init("address", .text(address)),
    ])
  }
}
