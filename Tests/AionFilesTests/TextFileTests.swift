import AionFiles
import AionModel
import AionText
import Foundation
import Testing

@Suite("Small text files, however they were saved")
struct TextFileTests {
  private let scratch: Scratch
  private let text = "\u{FEFF}läsen 😀\r\nlast"

  init() throws { scratch = try Scratch() }

  private func lines(of bytes: Data, atMost limit: Int = 100) throws -> [String] {
    try bytes.write(to: URL(filePath: scratch.file))
    return try TextFile.lines(of: scratch.file, atMost: ByteCount(limit)).map(\.text)
  }

  private func utf16(isBigEndian: Bool) -> Data {
    text.utf16.map { isBigEndian ? $0.bigEndian : $0.littleEndian }.withUnsafeBytes { Data($0) }
  }

  @Test("UTF-8 and marked UTF-16 give the same lines")
  func encodings() throws {
    for bytes in [Data(text.utf8), utf16(isBigEndian: false), utf16(isBigEndian: true)] {
      #expect(try lines(of: bytes) == ["läsen 😀", "last"])
    }
  }

  @Test("Another encoding is refused with its line")
  func latin() {
    let fault = #expect(throws: TextFileFault.self) { try lines(of: Data([0x61, 0x0A, 0xE4])) }
    let reason = "line 2: text that is not UTF-8; save the file as UTF-8"
    #expect(fault?.description == "\(scratch.file), \(reason)")
  }

  @Test("A file above the limit is refused")
  func long() throws {
    #expect(try lines(of: Data("1234".utf8), atMost: 4) == ["1234"])
    #expect(throws: TextFileFault.tooLong(path: scratch.file, limit: ByteCount(4))) {
      try lines(of: Data("12345".utf8), atMost: 4)
    }
  }
}
