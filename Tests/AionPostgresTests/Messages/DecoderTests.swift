import AionModel
import AionPostgres
import AionSQL
import Testing

@Suite("Messages of clients are read, and nothing that is sent stops the process")
struct DecoderTests {
  private static let startup: [UInt8] =
    [0, 0, 0, 30, 0, 3, 0, 0] + Array("user\0anna\0database\0x\0".utf8) + [0]

  /// Messages of a session as bytes.
  private static func message(_ letter: Character, _ body: [UInt8]) -> [UInt8] {
    let length = UInt32(body.count + 4)
    return [letter.asciiValue ?? 0]
      + (0..<4).map { UInt8(truncatingIfNeeded: length >> (24 - 8 * $0)) }
      + body
  }

  private static let session: [(bytes: [UInt8], message: FrontendMessage)] = [
    (message("Q", Array("SELECT 1\0".utf8)), .query("SELECT 1")),
    (
      message("P", Array("s\0SELECT $1\0".utf8) + [0, 1, 0, 0, 0, 23]),
      .parse(name: "s", text: "SELECT $1", types: [23])
    ),
    (
      message(
        "B",
        Array("\0s\0".utf8) + [0, 1, 0, 1, 0, 2, 0, 0, 0, 2, 0, 7, 0xFF, 0xFF, 0xFF, 0xFF, 0, 0]),
      .bind(Binding(statement: "s", formats: [.binary], values: [[0, 7], nil]))
    ),
    (message("D", Array("S\0".utf8)), .describe(.statement(""))),
    (message("E", Array("p\0".utf8) + [0, 0, 0, 10]), .execute(portal: "p", maximumRows: 10)),
    (message("C", Array("Pp\0".utf8)), .close(.portal("p"))),
    (message("H", []), .flush), (message("S", []), .sync), (message("X", []), .terminate),
  ]

  private func decoder() throws -> FrontendDecoder {
    var decoder = FrontendDecoder()
    decoder.append(Self.startup)
    #expect(
      try decoder.next()
        == .startup(StartupMessage(parameters: [.init("user", "anna"), .init("database", "x")])))
    decoder.loggedIn()
    return decoder
  }

  @Test("The same messages come out wherever the bytes are cut")
  func cuts() throws {
    var random = SplitMix64(seed: 11)
    let bytes = Self.session.flatMap(\.bytes)
    for _ in 0..<200 {
      var decoder = try decoder()
      var found: [FrontendMessage] = []
      var rest = bytes[...]
      while !rest.isEmpty {
        let count = Int.random(in: 1...min(rest.count, 20), using: &random)
        decoder.append(rest.prefix(count))
        rest = rest.dropFirst(count)
        while let message = try decoder.next() { found.append(message) }
      }
      #expect(found == Self.session.map(\.message))
    }
  }

  @Test("Requests that come before a login")
  func requests() throws {
    for (bytes, message) in [
      ([0, 0, 0, 8, 4, 0xD2, 0x16, 0x2F], .tlsRequest),
      ([0, 0, 0, 8, 4, 0xD2, 0x16, 0x30], .gssRequest),
      (
        [0, 0, 0, 16, 4, 0xD2, 0x16, 0x2E, 0, 0, 0, 7, 0, 0, 0, 9],
        .cancelRequest(ProcessKey(process: 7, secret: 9))
      ),
    ] as [([UInt8], FrontendMessage)] {
      var decoder = FrontendDecoder()
      decoder.append(bytes)
      #expect(try decoder.next() == message)
    }
  }

  @Test("Noise and changed bytes end in messages or an error", arguments: UInt64(1)...4)
  func noise(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    for _ in 0..<5_000 {
      var decoder = FrontendDecoder()
      var bytes = Self.startup
      if Bool.random(using: &random) {
        decoder = try self.decoder()
        bytes = Self.session.randomElement(using: &random)?.bytes ?? []
      }
      for _ in 0..<Int.random(in: 0...4, using: &random) {
        bytes[Int.random(in: 0..<bytes.count, using: &random)] = .random(
          in: 0...255, using: &random)
      }
      decoder.append(bytes)
      do { while try decoder.next() != nil {} } catch { #expect(error.isFatal, "seed \(seed)") }
    }
  }

  @Test(
    "After a message that cannot be read comes the next one",
    arguments: [
      ("Q", [0xE4, 0], "22021", false), ("Q", [0x20], "08P01", false),
      ("P", [0, 0x20, 0, 0], "08P01", true), ("D", [0x20, 0], "08P01", true),
      ("B", [0, 0, 0, 1, 0, 7, 0, 0, 0, 0], "22023", true),
    ] as [(Character, [UInt8], String, Bool)])
  func malformed(letter: Character, body: [UInt8], state: String, isExtended: Bool) throws {
    var decoder = try decoder()
    decoder.append(Self.message(letter, body) + Self.message("S", []))
    guard case .malformed(let error, isExtended: isExtended)? = try decoder.next() else {
      return #expect(Bool(false))
    }
    #expect(error.sqlState.description == state && !error.isFatal)
    #expect(try decoder.next() == .sync)
  }

  @Test("A message longer than is taken is refused before it has come")
  func long() throws {
    var decoder = try decoder()
    decoder.append([UInt8(ascii: "Q"), 0x7F, 0, 0, 0])
    #expect(throws: PostgresError.self) { try decoder.next() }
  }
}
