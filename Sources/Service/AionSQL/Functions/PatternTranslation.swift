/// Translates a PostgreSQL regular expression into a POSIX one for the C library.
///
/// The C library matches bytes, so each non-ASCII character becomes a single byte: a distinct one
/// if the pattern contains the character, otherwise 0xFF. As under the collation C, these
/// characters are not letters and have no case.
struct PatternTranslation {
  /// The kind of the preceding item, which decides whether a quantifier is valid.
  private enum Before { case nothing, atom, quantifier }

  private(set) var bytes: [UInt8] = []
  private let ignoresCase: Bool
  private var rest: ArraySlice<Unicode.Scalar>
  private var codes: [Unicode.Scalar: UInt8] = [:]
  private var before = Before.nothing
  private var depth = 0
  private var repeats = 1
  private var marks = 0
  private var choices = 0

  /// Whether each open group contains `^` or `$`. `wasAnchored` is for the last closed group.
  private var anchors = [false]
  private var wasAnchored = false

  /// The size in bytes after the C library has expanded bounded repetitions.
  var size: Int { bytes.count * repeats }

  private static let other: UInt8 = 0xFF

  init(_ pattern: String, ignoringCase: Bool) throws(PostgresError) {
    ignoresCase = ignoringCase
    rest = Array(pattern.unicodeScalars)[...]
    guard !rest.starts(with: "***".unicodeScalars) else {
      throw PostgresError.notOffered("*** is not offered in regular expressions")
    }
    while let character = rest.popFirst() { try read(character) }
    guard depth == 0 else { throw Self.invalid("parentheses () not balanced") }
    // Beyond these limits, the C library's compiler recurses too deeply or takes seconds.
    guard marks <= 100, choices <= 1_000, marks * repeats <= 1_000, bytes.count <= 20_000 / repeats
    else { throw Self.tooComplex }
  }

  /// Maps a text to the pattern's single-byte alphabet.
  func bytes(of text: String) -> [UInt8] {
    text.unicodeScalars.map { $0.isASCII ? UInt8($0.value) : codes[$0] ?? Self.other }
  }

  private mutating func read(_ character: Unicode.Scalar) throws(PostgresError) {
    var isAtom = true
    switch character {
    case "*", "+", "?": return try quantify(character)
    case "{" where rest.first.map(Self.isDigit) == true: return try quantify(character)
    case "(":
      if rest.starts(with: "?:".unicodeScalars) {
        rest = rest.dropFirst(2)
      } else if rest.first == "?" {
        let sign = String(String.UnicodeScalarView(rest.dropFirst().prefix(1)))
        throw PostgresError.notOffered("(?\(sign) is not offered in regular expressions")
      }
      (depth, marks, isAtom) = (depth + 1, marks + 1, false)
      anchors.append(false)
      write("(")
    case ")":
      guard depth > 0 else { throw Self.invalid("parentheses () not balanced") }
      depth -= 1
      wasAnchored = anchors.removeLast()
      if wasAnchored { anchors[depth] = true }
      write(")")
    case "|":
      (choices, isAtom) = (choices + 1, false)
      write("|")
    case "^", "$":
      (isAtom, anchors[depth]) = (false, true)
      write(character)
    case ".": write(".")
    case "\\": isAtom = try escape()
    case "[": try set()
    default: writeLiteral(try code(character))
    }
    before = isAtom ? .atom : .nothing
    if character != ")" { wasAnchored = false }
  }

  private mutating func write(_ character: Unicode.Scalar) {
    bytes.append(UInt8(truncatingIfNeeded: character.value))
  }

  private mutating func writeLiteral(_ byte: UInt8) {
    if ".[]\\()*+?{}|^$".utf8.contains(byte) { write("\\") }
    bytes.append(byte)
  }

  private mutating func code(_ character: Unicode.Scalar) throws(PostgresError) -> UInt8 {
    if character.isASCII { return UInt8(character.value) }
    if let known = codes[character] { return known }
    guard codes.count < 126 else { throw Self.tooComplex }
    let new = 0x80 + UInt8(codes.count)
    codes[character] = new
    return new
  }

  private static func isDigit(_ character: Unicode.Scalar) -> Bool {
    ("0"..."9").contains(character)
  }

  // MARK: - Quantifiers

  private mutating func quantify(_ sign: Unicode.Scalar) throws(PostgresError) {
    // `?` after a quantifier makes it lazy, which does not change whether there is a match.
    if before == .quantifier, sign == "?" { return before = .nothing }
    guard before == .atom else { throw Self.invalid("quantifier operand invalid") }
    // The C library reports false matches for such a group.
    guard !wasAnchored || sign == "?" else {
      throw PostgresError.notOffered(
        "^ and $ in a group that is repeated are not offered in regular expressions")
    }
    before = .quantifier
    marks += 1
    write(sign)
    if sign == "{" { try bounds() }
  }

  private mutating func bounds() throws(PostgresError) {
    let text = rest.prefix { $0 != "}" }
    guard text.count < rest.count else { throw Self.invalid("braces {} not balanced") }
    rest = rest.dropFirst(text.count + 1)
    let numbers = text.split(separator: ",", omittingEmptySubsequences: false)
      .map { String(String.UnicodeScalarView($0)) }
    guard text.allSatisfy({ Self.isDigit($0) || $0 == "," }), numbers.count <= 2,
      let least = Int(numbers[0]), least <= 255,
      let most = numbers.count == 2 && !numbers[1].isEmpty ? Int(numbers[1]) : least,
      (least...255).contains(most)
    else { throw Self.invalid("invalid repetition count(s)") }
    // The C library expands each repetition when it compiles the pattern.
    repeats *= max(1, most)
    guard repeats <= 1_000 else { throw Self.tooComplex }
    for character in text { write(character) }
    write("}")
  }

  // MARK: - Escapes and sets

  /// - Returns: Whether a quantifier may follow.
  private mutating func escape() throws(PostgresError) -> Bool {
    switch rest.first {
    case "A", "Z":
      write(rest.popFirst() == "A" ? "^" : "$")
      anchors[depth] = true
      return false
    case "D", "W", "S":
      let letter = rest.popFirst()?.properties.lowercaseMapping ?? ""
      write(CharacterSet.members[letter] ?? [], isNegated: true)
    default:
      let (byte, members) = try escaped()
      if let byte { writeLiteral(byte) } else { write(members, isNegated: false) }
    }
    return true
  }

  /// Parses an escape: a single character or a character class.
  private mutating func escaped() throws(PostgresError) -> (byte: UInt8?, members: Set<UInt8>) {
    guard let letter = rest.popFirst() else { throw Self.invalid("invalid escape \\ sequence") }
    if let members = CharacterSet.members[String(letter)] { return (nil, members) }
    let controls: [Unicode.Scalar: UInt8] = ["t": 9, "n": 10, "v": 11, "f": 12, "r": 13]
    if let byte = controls[letter] { return (byte, [byte]) }
    guard !letter.isASCII || !letter.properties.isAlphabetic && !Self.isDigit(letter) else {
      throw PostgresError.notOffered("\\\(letter) is not offered in regular expressions")
    }
    let byte = try code(letter)
    return (byte, [byte])
  }

  private mutating func set() throws(PostgresError) {
    let isNegated = rest.first == "^"
    if isNegated { rest = rest.dropFirst() }
    var members: Set<UInt8> = []
    repeat {
      let (first, more) = try member()
      guard rest.first == "-", rest.dropFirst().first != "]" else {
        members.formUnion(more)
        continue
      }
      rest = rest.dropFirst()
      guard let first, let last = try member().byte, first <= last else {
        throw Self.invalid("invalid character range")
      }
      guard last < 0x80 else {
        throw PostgresError.notOffered(
          "ranges of characters beyond ASCII are not offered in regular expressions")
      }
      members.formUnion(first...last)
    } while rest.first != "]"
    rest = rest.dropFirst()
    write(members, isNegated: isNegated)
  }

  private mutating func member() throws(PostgresError) -> (byte: UInt8?, members: Set<UInt8>) {
    guard let character = rest.popFirst() else { throw Self.invalid("brackets [] not balanced") }
    if character == "\\" { return try escaped() }
    if character == "[", let sign = rest.first, [":", ".", "="].contains(sign) {
      let name = rest.dropFirst().prefix { $0 != ":" }
      rest = rest.dropFirst(name.count + 1)
      guard sign == ":", !["ascii", "<", ">"].contains(String(String.UnicodeScalarView(name)))
      else {
        throw PostgresError.notOffered(
          "[:ascii:], [:<:], [:>:], [.x.] and [=x=] are not offered in regular expressions")
      }
      guard rest.starts(with: ":]".unicodeScalars),
        let members = CharacterSet.members[String(String.UnicodeScalarView(name))], name.count > 1
      else { throw Self.invalid("invalid character class") }
      rest = rest.dropFirst(2)
      return (nil, members)
    }
    let byte = try code(character)
    return (byte, [byte])
  }

  /// Writes a bracket expression, ordered so that no member has a special meaning.
  private mutating func write(_ members: Set<UInt8>, isNegated: Bool) {
    var members = members
    if ignoresCase {
      for letter in members where CharacterSet.members["alpha"]?.contains(letter) == true {
        members.insert(letter ^ 0x20)
      }
    }
    let (bracket, special) = (UInt8(ascii: "]"), Array("[^-".utf8))
    var text = members.contains(bracket) ? [bracket] : []
    let plain = members.filter { $0 != bracket && !special.contains($0) }.sorted()
    for (place, byte) in plain.enumerated() {
      let isBetween =
        place > 0 && place + 1 < plain.count && plain[place - 1] + 1 == byte
        && plain[place + 1] == byte + 1
      if !isBetween {
        text.append(byte)
      } else if text.last != UInt8(ascii: "-") {
        text.append(UInt8(ascii: "-"))
      }
    }
    text += special.filter(members.contains)
    if !isNegated, text.first == UInt8(ascii: "^") {
      guard text.count > 1 else { return writeLiteral(text[0]) }
      // A leading `^` would negate the set. The only other member can be `-`.
      text.reverse()
    }
    bytes += Array((isNegated ? "[^" : "[").utf8) + text + Array("]".utf8)
  }

  // MARK: - Refusals

  private static func invalid(_ problem: String) -> PostgresError {
    PostgresError(.invalidRegularExpression, "invalid regular expression: \(problem)")
  }

  private static let tooComplex = invalid("regular expression is too complex")
}

/// ASCII character classes, by name and by escape letter.
private enum CharacterSet {
  static let members: [String: Set<UInt8>] = {
    let (digit, upper, lower) = (Set("0123456789".utf8), set(0x41...0x5A), set(0x61...0x7A))
    let (alpha, graph) = (upper.union(lower), set(0x21...0x7E))
    let word = alpha.union(digit).union("_".utf8)
    let space = set(0x09...0x0D).union(" ".utf8)
    return [
      "digit": digit, "upper": upper, "lower": lower, "alpha": alpha, "alnum": alpha.union(digit),
      "word": word, "space": space, "blank": Set("\t ".utf8), "graph": graph,
      "print": graph.union(" ".utf8), "punct": graph.subtracting(alpha).subtracting(digit),
      "cntrl": set(0x01...0x1F).union([0x7F]), "xdigit": Set("0123456789ABCDEFabcdef".utf8),
      "d": digit, "w": word, "s": space,
    ]
  }()

  private static func set(_ range: ClosedRange<UInt8>) -> Set<UInt8> { Set(range) }
}
