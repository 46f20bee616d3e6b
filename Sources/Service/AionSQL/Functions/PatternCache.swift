#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// The compiled regular expressions of one query.
struct PatternCache {
  private var patterns: [String: Pattern] = [:]

  mutating func matches(
    _ text: String, _ pattern: String, ignoringCase: Bool
  ) throws(PostgresError) -> Bool {
    let key = (ignoringCase ? "i" : "c") + pattern
    if let known = patterns[key] { return try known.matches(text) }
    let new = try Pattern(pattern, ignoringCase: ignoringCase)
    // Bounded, because patterns may come from a column.
    if patterns.count >= 100 { patterns = [:] }
    patterns[key] = new
    return try new.matches(text)
  }
}

/// A POSIX regular expression. The C library matches it in time linear in the text.
private final class Pattern {
  private let translation: PatternTranslation
  private var compiled = regex_t()

  init(_ pattern: String, ignoringCase: Bool) throws(PostgresError) {
    translation = try PatternTranslation(pattern, ignoringCase: ignoringCase)
    let flags = REG_EXTENDED | REG_NOSUB | (ignoringCase ? REG_ICASE : 0)
    // Anchored, because the C library would otherwise restart at each character of the text.
    let bytes = Array("^.*(".utf8) + translation.bytes + Array(")".utf8)
    let code = regcomp(&compiled, Self.characters(bytes), flags)
    guard code == 0 else {
      var message = [CChar](repeating: 0, count: 200)
      regerror(code, &compiled, &message, message.count)
      let words = String(
        decoding: message.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
      throw PostgresError(
        .invalidRegularExpression, "invalid regular expression: \(words.lowercased())")
    }
  }

  deinit { regfree(&compiled) }

  /// The limit on the product of text length and pattern size. It keeps a match, which cannot be
  /// interrupted, under a second.
  private static let mostWork = 1 << 22

  /// `REG_NOMATCH`, which some C libraries do not define as a plain integer.
  private static let noMatch: Int32 = 1

  func matches(_ text: String) throws(PostgresError) -> Bool {
    guard text.utf8.count <= Self.mostWork / max(1, translation.size) else {
      throw PostgresError(
        .programLimitExceeded, "the text is too long for this regular expression",
        hint: "LIKE takes longer ones.")
    }
    let isPlain = text.utf8.allSatisfy { $0 < 0x80 }
    let code =
      isPlain
      ? regexec(&compiled, text, 0, nil, 0)
      : regexec(&compiled, Self.characters(translation.bytes(of: text)), 0, nil, 0)
    guard code == 0 || code == Self.noMatch else {
      throw PostgresError(.outOfMemory, "out of memory in a regular expression")
    }
    return code == 0
  }

  private static func characters(_ bytes: [UInt8]) -> [CChar] {
    bytes.map { CChar(bitPattern: $0) } + [0]
  }
}

/// `SIMILAR TO`, whose pattern is a regular expression with `%` and `_`.
enum SimilarPattern {
  /// Translates the pattern into a PostgreSQL regular expression.
  static func regular(_ pattern: String, escape: String) throws(PostgresError) -> String {
    let marks = escape.unicodeScalars
    guard marks.count <= 1 else {
      throw PostgresError("22025", "invalid escape string", hint: "It has one character at most.")
    }
    var text = "^(?:".unicodeScalars
    var (isEscaped, isInSet) = (false, false)
    for character in pattern.unicodeScalars {
      if isEscaped {
        text += "\\".unicodeScalars + [character]
        isEscaped = false
        continue
      }
      switch character {
      case _ where character == marks.first: isEscaped = true
      case "\\": text += "\\\\".unicodeScalars
      case _ where isInSet:
        text.append(character)
        isInSet = character != "]"
      case "[":
        text.append(character)
        isInSet = true
      case "%": text += ".*".unicodeScalars
      case "_": text.append(".")
      case "(": text += "(?:".unicodeScalars
      case ".", "^", "$": text += "\\".unicodeScalars + [character]
      default: text.append(character)
      }
    }
    return String(text) + ")$"
  }
}

/// `LIKE`, whose pattern has `%` for any text and `_` for any character.
enum LikePattern {
  /// - Parameter cancellation: Polled periodically, because the time can be the product of both
  ///   lengths.
  static func matches(
    _ text: String, _ pattern: String, escape: String, _ cancellation: Cancellation?
  ) throws(PostgresError) -> Bool {
    let marks = Array(escape.utf8)
    guard marks.count <= 1 else {
      throw PostgresError("22025", "invalid escape string", hint: "It has one character at most.")
    }
    let (text, pattern) = (Array(text.utf8), try parts(of: Array(pattern.utf8), marks.first))
    var (place, part) = (0, 0)
    // The backtracking point: the last `%`, and the text position after it.
    var last: (part: Int, place: Int)?
    var steps = 0
    while place < text.count {
      steps += 1
      if steps % 65_536 == 0, let reason = cancellation?.reason { throw reason }
      if part < pattern.count, pattern[part] == .any {
        last = (part, place)
        part += 1
      } else if part < pattern.count, pattern[part] == .one {
        place = after(place, in: text)
        part += 1
      } else if part < pattern.count, pattern[part] == .byte(text[place]) {
        (place, part) = (place + 1, part + 1)
      } else if let from = last {
        let next = after(from.place, in: text)
        last = (from.part, next)
        (place, part) = (next, from.part + 1)
      } else {
        return false
      }
    }
    return pattern[part...].allSatisfy { $0 == .any }
  }

  private enum Part: Equatable { case any, one, byte(UInt8) }

  private static func parts(
    of pattern: [UInt8], _ escape: UInt8?
  ) throws(PostgresError) -> [Part] {
    var parts: [Part] = []
    var isEscaped = false
    for byte in pattern {
      if isEscaped {
        parts.append(.byte(byte))
        isEscaped = false
      } else if byte == escape {
        isEscaped = true
      } else {
        parts.append(
          byte == UInt8(ascii: "%") ? .any : byte == UInt8(ascii: "_") ? .one : .byte(byte))
      }
    }
    guard !isEscaped else {
      throw PostgresError("22025", "LIKE pattern must not end with escape character")
    }
    return parts
  }

  /// The offset of the next UTF-8 character.
  private static func after(_ place: Int, in text: [UInt8]) -> Int {
    var next = place + 1
    while next < text.count, text[next] & 0xC0 == 0x80 { next += 1 }
    return next
  }
}
