import AionModel
import AionText
import Testing

@Suite("Writing and parsing JSON")
struct JSONTests {
  private func line(_ text: String) throws(JSONFault) -> ParsedJSON {
    try ParsedJSON(line: ArraySlice(text.utf8), deepest: 8)
  }

  private func file(_ text: some Sequence<UInt8>) throws -> String {
    try ParsedJSON(file: Array(text)).value.description
  }

  @Test("A text is read as it was written, wherever its escapes stand")
  func roundTrip() throws {
    let long = [63, 64, 130].map { String(repeating: "x", count: $0) }
    let pieces = long + ["", "a", "\"", "\\", "'", "\n", "\u{7F}", "é", "\u{202E}", "😀"]
    for text in pieces.flatMap({ a in pieces.flatMap { b in pieces.map { a + b + $0 } } }) {
      for escaping in [JSONEscaping.forTerminals, .asPostgres] {
        #expect(try line(JSONValue.text(text).written(escaping: escaping)).value == .text(text))
      }
    }
  }

  @Test("What a terminal obeys is escaped; for PostgreSQL only what JSON forbids")
  func escapes() {
    let text = "\"\\/\u{8}\u{C}\n\r\t\u{1B}\u{7F}\u{9B}\u{202E}é😀"
    #expect("\(JSONValue.text(text))" == #""\"\\/\b\f\n\r\t\u001b\u007f\u009b\u202eé😀""#)
    #expect(
      JSONValue.list([.text(text)]).written(escaping: .asPostgres)
        == #"["\"\\/\b\f\n\r\t\u001b"# + "\u{7F}\u{9B}\u{202E}é😀\"]")
    #expect(text.withoutControls == #""\/\b\f\n\r\t\u001b\u007f\u009b\u202eé😀"#)
  }

  @Test("Values keep their lines, numbers their text, and objects their repeated names")
  func positions() throws {
    let root = try ParsedJSON(file: Array("\n{a: 1, /*\n*/ b:\r\n 1.50e+3,\r a: 2}".utf8))
    guard case .object(let members) = root.content,
      case .number("1.50e+3") = members[1].value.content
    else {
      Issue.record("\(root)")
      return
    }
    #expect(root.line == 2 && members.map(\.line) == [2, 3, 5] && members[1].value.line == 4)
    #expect(root.repeatedName?.member.line == 5 && root.repeatedName?.firstLine == 2)
    #expect(try line(#"{"a":{"a":1},"b":2}"#).repeatedName == nil)
  }

  @Test(
    "A fault has its column",
    arguments: [
      ("[1 2]", 4, "a comma or ] is missing before a word"),
      (#"{"a":1,}"#, 8, "a key is missing before }"),
      ("[1,", 4, "the line ends, and a value is missing"),
      (#"["a\q"]"#, 4, #"an unknown escape; write a backslash as \\"#),
      (#""\ud83d\u0041""#, 2, "half a surrogate pair"),
      (#""\u12g4""#, 4, "the escape needs 4 hexadecimal digits"),
      ("\"a\tb\"", 3, "a control character in a text must be an escape"),
      ("[[[[[[[[[]]]]]]]]]", 9, "lists and objects are more than 8 deep"),
    ])
  func faults(text: String, column: Int, reason: String) {
    let fault = #expect(throws: JSONFault.self) { try line(text) }
    #expect(fault?.line == 1 && fault?.column == column && fault?.reason == reason)
  }

  @Test(
    "Only a file may have what JSON5 adds",
    arguments: [
      "[1,]", "{a:1}", "'a'", #""\x41""#, #""\'""#, "1//", "/**/1", "+1", ".5", "5.", "0xF", "NaN",
      "-Infinity", "\u{C}1",
    ])
  func json5(_ text: String) throws {
    _ = try file(text.utf8)
    #expect(throws: JSONFault.self) { try line(text) }
  }

  @Test("Neither has these", arguments: ["01", "-", ".", "1e", "1e+", "0x", "1.2.3", "nul", "[,]"])
  func neither(_ text: String) {
    #expect(throws: JSONFault.self) { try file(text.utf8) }
    #expect(throws: JSONFault.self) { try line(text) }
  }

  @Test("A file is UTF-8, with or without a mark; comments are not checked")
  func encodings() throws {
    let plain = #"["é😀"]"#
    #expect(try file(plain.utf8) == plain)
    #expect(try file("\u{FEFF}\(plain)".utf8) == plain)
    #expect(throws: TextFault.self) { try file([0x5B, 0, 0x5D, 0]) }
    #expect(try file(Array("\(plain) // ".utf8) + [0xFC]) == plain)
    #expect(throws: TextFault.self) { try file([0x22, 0xFC, 0x22]) }
  }

  @Test(
    "Random values are read back, and damaged ones never trap",
    arguments: 1...4 as ClosedRange<UInt64>)
  func fuzz(seed: UInt64) throws {
    var generator = SplitMix64(seed: seed)
    for _ in 0..<200 {
      let value = Self.random(depth: 3, &generator)
      #expect(value.description.unicodeScalars.allSatisfy { !$0.isHidden }, "seed \(seed)")
      #expect(try line(value.written(escaping: .asPostgres)).value == value, "seed \(seed)")
      var bytes = Array(value.description.utf8)
      #expect(try file(bytes) == value.description, "seed \(seed)")
      for _ in 0..<5 {
        let damage = (Array(#"\"'/*{}[],:ux-.e0"#.utf8) + [0, 10, 0xFF]).randomElement(
          using: &generator)
        bytes[Int.random(in: bytes.indices, using: &generator)] = damage ?? 0
        let cut = bytes.prefix(Int.random(in: 0...2 * bytes.count, using: &generator))
        let lenient = try? file(cut)
        guard let strict = try? ParsedJSON(line: cut, deepest: 8) else { continue }
        #expect(lenient == strict.value.description, "seed \(seed)")
      }
    }
  }

  private static func random(depth: Int, _ generator: inout SplitMix64) -> JSONValue {
    let count = Int.random(in: 0...4, using: &generator)
    switch Int.random(in: 0..<(depth > 0 ? 8 : 4), using: &generator) {
    case 0: return count == 0 ? .null : .flag(count > 2)
    case 1: return .number(Int64(truncatingIfNeeded: generator.next()) >> (15 * count))
    case 2, 3: return .text(text(&generator))
    case 4, 5: return .list((0..<count).map { _ in random(depth: depth - 1, &generator) })
    default:
      return .object(
        (0..<count).map { _ in .init(text(&generator), random(depth: depth - 1, &generator)) })
    }
  }

  @Test("An indented value breaks only what does not fit")
  func indented() {
    let short = JSONValue.list([.number(1), .number(2)])
    let value = JSONValue.object([.init("a", short), .init("b", .list([short, short, short]))])
    #expect(value.indented() == value.description)
    #expect(
      value.indented(width: 20) == """
        {
          "a": \(short),
          "b": [
            \(short),
            \(short),
            \(short)
          ]
        }
        """)
  }

  private static func text(_ generator: inout SplitMix64) -> String {
    let ranges: [Range<UInt32>] = [0..<0x30, 0x5A..<0xA2, 0x2000..<0x2070, 0xFEFF..<0x11_0000]
    let scalars = (0..<Int.random(in: 0...6, using: &generator)).compactMap { place in
      Unicode.Scalar(UInt32.random(in: ranges[place % 4], using: &generator))
    }
    return String(String.UnicodeScalarView(scalars))
  }
}

extension ParsedJSON {
  /// Numbers that are not whole become texts.
  fileprivate var value: JSONValue {
    switch content {
    case .null: .null
    case .flag(let flag): .flag(flag)
    case .number(let text): Int64(text).map { .number($0) } ?? .text(text)
    case .text(let text): .text(text)
    case .list(let elements): .list(elements.map(\.value))
    case .object(let members): .object(members.map { .init($0.name, $0.value.value) })
    }
  }
}
