import AionCatalog
import AionModel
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
    JSONValue(fields: [
      "role": .text(role), "credential": .text(credential), "address": .text(address),
      "name": name.isEmpty ? nil : .text(name),
    ])
  }

  /// Whether its description has these words, in any letter case. Unlike a part of the text, the
  /// words `anna` and `10.0.0.7` do not match `hanna` and `10.0.0.71`.
  func isCalled(_ words: String) -> Bool {
    let text = description.asciiLowercased
    func isOfWord(_ character: Character?) -> Bool {
      character?.isLetter == true || character?.isNumber == true
    }
    return text.ranges(of: words.asciiLowercased).contains {
      !isOfWord(text[..<$0.lowerBound].last) && !isOfWord(text[$0.upperBound...].first)
    }
  }
}
