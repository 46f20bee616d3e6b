/// Finds the line of a mistake in a file of contexts, which the decoder does not name. The file has
/// objects and texts only, so a number is a mistake, too.
struct ContextSyntax {
  private let text: [UInt8]
  private var place = 0

  /// - Returns: From 1; nil if all of `text` is one object.
  static func faultyLine(in text: [UInt8]) -> Int? {
    var syntax = ContextSyntax(text: text)
    if syntax.takeObject(), syntax.next == nil { return nil }
    return 1 + text[..<syntax.place].count { $0 == UInt8(ascii: "\n") }
  }

  private init(text: [UInt8]) { self.text = text }

  /// The next byte that is not white space.
  private var next: UInt8? {
    mutating get {
      while place < text.count, [9, 10, 13, 32].contains(text[place]) { place += 1 }
      return place < text.count ? text[place] : nil
    }
  }

  private mutating func take(_ letter: Unicode.Scalar) -> Bool {
    guard next == UInt8(ascii: letter) else { return false }
    place += 1
    return true
  }

  private mutating func takeObject() -> Bool {
    guard take("{") else { return false }
    if take("}") { return true }
    repeat {
      guard takeText(), take(":"), next == UInt8(ascii: "{") ? takeObject() : takeText() else {
        return false
      }
    } while take(",")
    return take("}")
  }

  private mutating func takeText() -> Bool {
    guard take("\"") else { return false }
    let start = place
    while place < text.count, text[place] != UInt8(ascii: "\"") {
      // A text ends on its line. If its quotation mark is missing, the mistake is there.
      guard text[place] >= 0x20 else { return false }
      place += text[place] == UInt8(ascii: "\\") ? 2 : 1
    }
    guard place < text.count else {
      place = start
      return false
    }
    place += 1
    return true
  }
}
