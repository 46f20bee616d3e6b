import AionModel
import Testing

@Suite("Bytes as text")
struct EscapedBytesTests {
  @Test(
    "A value is text if it is UTF-8 without NUL",
    arguments: [
      ([], ""), ([0x01, 0x7F], "\u{1}\u{7F}"), ([0x61, 0xC3, 0xB6], "aö"), ([0x61, 0], nil),
      ([0x61, 0x80], nil),
    ] as [([UInt8], String?)])
  func plain(bytes: [UInt8], text: String?) {
    #expect(bytes.plainText == text)
    #expect(bytes.unlessText == (text == nil ? bytes : nil))
  }

  @Test("Visible text stays, and anything else is escaped")
  func examples() {
    #expect(Array(#"größe\x"#.utf8).escaped == #"größe\\x"#)
    #expect(Array("ö\n".utf8).escaped == #"\xc3\xb6\x0a"#)
    #expect(([0x61, 0xFF] as [UInt8]).escaped == #"a\xff"#)
  }

  @Test("Any bytes come back from their text, which hides nothing")
  func roundTrip() {
    let texts = ["\\", "x", "4", "f", "ö", "\u{301}", "\u{FEFF}", "\u{202E}", "\n", "\0", "\u{7F}"]
    let pieces = texts.map { Array($0.utf8) } + [[0xFF], [0xC3], [0xED, 0xA0, 0x80]]
    var random = SplitMix64(seed: 1)
    for _ in 0..<5_000 {
      let bytes = (0..<random.next() % 6).flatMap { _ in pieces.randomElement(using: &random) ?? []
      }
      let text = bytes.escaped
      #expect([UInt8](escaped: text) == bytes && text.shown == text)
    }
  }

  @Test(
    "A backslash must be followed by another, or by x and two digits",
    arguments: [#"\"#, #"\n"#, #"\x"#, #"\x4"#, #"\x+4"#, #"\x4g"#, #"\X41"#, #"\xö"#])
  func invalid(text: String) { #expect([UInt8](escaped: text) == nil) }
}
