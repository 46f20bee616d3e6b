import AionText
import Testing

@Suite("Text files, however they were saved")
struct LineReaderTests {
  private static let lines = ["# tokens", "", "reader läsen 😀", "  admin\tgeheim  ", "last"]

  /// The same lines in every form that is read.
  private static var forms: [(name: String, bytes: [UInt8])] {
    ["\n", "\r\n", "\r"].flatMap { end in
      let text = lines.joined(separator: end)
      return [text, text + end].flatMap { text in
        [
          ("UTF-8", Array(text.utf8)), ("a mark", Array("\u{FEFF}\(text)".utf8)),
        ].map { ("\($0.0), \(end.debugDescription)", $0.1) }
      }
    }
  }

  @Test("Line ends and byte-order marks make no difference, wherever the bytes are cut")
  func forms() throws {
    for form in Self.forms {
      let whole = try LineReader.lines(of: form.bytes)
      #expect(whole.map(\.text) == Self.lines, "\(form.name)")
      #expect(whole.map(\.number) == Array(1...Self.lines.count))
      for size in 1...5 {
        var reader = LineReader()
        var read: [TextLine] = []
        var rest = form.bytes[...]
        while !rest.isEmpty {
          reader.append(rest.prefix(size))
          rest = rest.dropFirst(size)
          while let line = try reader.next() { read.append(line) }
        }
        reader.finish()
        while let line = try reader.next() { read.append(line) }
        #expect(read.map(\.text) == Self.lines, "\(form.name), \(size) bytes at a time")
      }
    }
  }

  @Test("An empty file has no line, and a line end ends one")
  func ends() throws {
    let counts = try ["", "\u{FEFF}", "\n", "\r\n", "\n\r", "a\r\r\nb"].map {
      try LineReader.lines(of: Array($0.utf8)).count
    }
    #expect(counts == [0, 1, 1, 1, 2, 3])
  }

  @Test("A byte-order mark inside a file, as after `cat`, is not part of the line")
  func appended() throws {
    let lines = try LineReader.lines(of: Array("a\n\u{FEFF}b\n".utf8))
    #expect(lines.map(\.text) == ["a", "b"])
  }

  @Test(
    "Invalid text is refused with its line",
    arguments: [
      (Array("a\nb\u{0}\n".utf8), 2, TextFault.Reason.nul),
      (Array("a\r\n".utf8) + [0x6C, 0xE4], 2, .notUTF8),
      ([0xC3, 0x0A, 0xA4], 1, .notUTF8),
      // UTF-16 without its mark, and with it.
      ([0x61, 0, 0x0A, 0], 1, .nul),
      ([0xFF, 0xFE, 0x61, 0, 0x0A, 0], 1, .utf16),
      ([0xFE, 0xFF, 0, 0x61, 0, 0x0A], 1, .utf16),
    ])
  func refused(bytes: [UInt8], line: Int, reason: TextFault.Reason) {
    let fault = #expect(throws: TextFault.self) { try LineReader.lines(of: bytes) }
    #expect(fault?.line == line && fault?.reason == reason)
    #expect(fault?.description == "line \(line): \(reason); save the file as UTF-8")
  }

  @Test("A line of the longest length is read, and a longer one is refused before it ends")
  func longLine() throws {
    var reader = LineReader(longestLine: 4)
    reader.append(Array("1234\r\n1234".utf8)[...])
    #expect(try reader.next()?.text == "1234")
    #expect(try reader.next() == nil)
    reader.append([0x35])
    let fault = #expect(throws: TextFault.self) { try reader.next() }
    #expect(fault?.description == "line 2: longer than 4 bytes")
  }

  @Test("Any white space separates words; the last one may have the rest of the line")
  func words() throws {
    let line = try #require(
      try LineReader.lines(of: Array(" 1\u{A0}\t h:1  \u{301}n  1 \u{3000}".utf8)).first)
    #expect(line.words() == ["1", "h:1", "\u{301}n", "1"])
    #expect(line.words(atMost: 3) == ["1", "h:1", "\u{301}n  1"])
    #expect(line.words(atMost: 1) == ["1\u{A0}\t h:1  \u{301}n  1"])
    let remarks = try LineReader.lines(of: Array("\n \t\n# a\n  #\u{301}a\na # b".utf8))
    #expect(remarks.map(\.isRemark) == [true, true, true, true, false])
  }
}
