import AionPostgres
import AionRPC
import NIOCore
import Testing

/// Parsing and compiling a long statement takes time, which must not block other clients.
@Suite("A long statement holds up no other client", .timeLimit(.minutes(5)))
struct LongStatementTests {
  /// Pads a statement beyond the length that the event loop compiles itself.
  private static let remark = "/*" + String(repeating: "-", count: 20_000) + "*/"

  private static func server(readers: Int) async throws -> PostgresServer {
    try await PostgresServer.start(for: MemorySource.sample()) {
      $0.policy = AccessPolicy(anonymousRole: .admin, requiresReplicaCertificate: false)
      $0.limits.readers = readers
    }
  }

  /// Encodes a client message.
  private static func message(_ letter: Character, _ body: [UInt8]) -> [UInt8] {
    let length = UInt32(body.count + 4)
    return [letter.asciiValue ?? 0]
      + (0..<4).map { UInt8(truncatingIfNeeded: length >> (24 - 8 * $0)) } + body
  }

  /// Occupies the only query thread with an endless query, so that a long statement must wait.
  private static func block(
    _ long: inout RawClient, by busy: inout RawClient, while short: inout RawClient
  ) async throws {
    try await busy.query(RawClient.endless)
    _ = try await busy.next("T")
    // The query takes the thread soon. The long statement may only seem to wait.
    while true {
      try await long.query("SELECT 1 \(remark)")
      for _ in 0..<3 {
        try await short.query("SELECT 3")
        #expect(try await short.next("D").last == UInt8(ascii: "3"))
        _ = try await short.next("Z")
      }
      if long.isSilent { return }
      _ = try await long.next("Z")
    }
  }

  /// Cancels a client's waiting statement while another statement occupies the thread.
  ///
  /// - Parameter text: Sent again if the statement was only slow and has finished.
  /// - Returns: The statement's error.
  private static func cancel(
    _ text: String, of client: inout RawClient, _ key: [UInt8], on server: PostgresServer
  ) async throws -> String {
    var error: String?
    while true {
      // A cancel request that arrives before the statement has no effect.
      guard !client.isSilent else {
        #expect(try await RawClient.cancel(key, on: server))
        continue
      }
      let message = try await client.next()
      if message.letter == "E" { error = String(decoding: message.body, as: UTF8.self) }
      guard message.letter == "Z" else { continue }
      if let error { return error }
      try await client.query(text)
    }
  }

  @Test("It waits its turn among the queries, and so does what its client sends next")
  func turns() async throws {
    let server = try await Self.server(readers: 1)
    var busy = try await RawClient(to: server)
    var long = try await RawClient(to: server)
    var short = try await RawClient(to: server)
    let key = try await busy.login()
    _ = try await long.login()
    _ = try await short.login()
    try await Self.block(&long, by: &busy, while: &short)
    try await long.query("SELECT 2")
    #expect(try await RawClient.cancel(key, on: server))
    #expect(try await long.next("D").last == UInt8(ascii: "1"))
    #expect(try await long.next("D").last == UInt8(ascii: "2"))
    for client in [busy, long, short] { try await client.close() }
    await server.close()
  }

  @Test("While it waits it can be cancelled, and its session goes on at once")
  func cancelled() async throws {
    let server = try await Self.server(readers: 1)
    var busy = try await RawClient(to: server)
    var long = try await RawClient(to: server)
    var short = try await RawClient(to: server)
    let (key, busyKey) = (try await long.login(), try await busy.login())
    _ = try await short.login()
    try await long.query("SET application_name = 'kept'")
    _ = try await long.next("Z")
    try await Self.block(&long, by: &busy, while: &short)
    var error = try await Self.cancel("SELECT 1 \(Self.remark)", of: &long, key, on: server)
    #expect(error.contains("C57014"))
    // A short statement is compiled at once, and waits only to run.
    let text = "SELECT count(*) FROM nodes"
    try await long.query(text)
    error = try await Self.cancel(text, of: &long, key, on: server)
    #expect(error.contains("C57014"))
    try await long.query("SHOW application_name")
    #expect(String(decoding: try await long.next("D"), as: UTF8.self).hasSuffix("kept"))
    _ = try await long.next("Z")
    #expect(busy.isSilent, "it has the thread all the time")
    #expect(try await RawClient.cancel(busyKey, on: server))
    try await long.query("SELECT 2 \(Self.remark)")
    #expect(try await long.next("D").last == UInt8(ascii: "2"))
    for client in [busy, long, short] { try await client.close() }
    await server.close()
  }

  @Test("Answers come in the order of the messages, long and short ones")
  func order() async throws {
    let server = try await Self.server(readers: 4)
    var client = try await RawClient(to: server)
    _ = try await client.login()
    let bind = Self.message("B", [0, 0, 0, 0, 0, 0, 0, 0])
    let execute = Self.message("E", [0, 0, 0, 0, 0])
    var (bytes, expected): ([UInt8], String) = ([], "")
    for number in 0..<20 {
      let remark = number.isMultiple(of: 3) ? Self.remark : ""
      let text = "\0SELECT \(number) + count(*) FROM nodes\(remark)\0"
      bytes += Self.message("P", Array(text.utf8) + [0, 0]) + bind + execute
      expected += "12DC"
    }
    let settings = String(repeating: "SHOW jit;", count: 2_000)
    bytes += Self.message("S", [])
    bytes += Self.message("Q", Array("SELECT count(*) FROM nodes; \(settings)\0".utf8))
    expected += "Z" + String(repeating: "TDC", count: 2_001) + "Z"
    try await client.channel.writeAndFlush(ByteBuffer(bytes: bytes))
    var (letters, sums): (String, [String]) = ("", [])
    while letters.count < expected.count {
      let message = try await client.next()
      letters.append(message.letter)
      // The column count and the value's length precede the value.
      if message.letter == "D" { sums.append(String(decoding: message.body[6...], as: UTF8.self)) }
    }
    #expect(letters == expected)
    #expect(sums.prefix(21) == ((3..<23).map { "\($0)" } + ["3"])[...])
    try await client.close()
    await server.close()
  }

  @Test("One that cannot be read ends no session")
  func malformed() async throws {
    let server = try await Self.server(readers: 1)
    var client = try await RawClient(to: server)
    _ = try await client.login()
    // `ä` in Latin-1.
    try await client.send(Array("SELECT '".utf8) + [0xE4] + Array("'\0".utf8), as: "Q")
    #expect(String(decoding: try await client.next("E"), as: UTF8.self).contains("C22021"))
    _ = try await client.next("Z")
    try await client.query("SELECT 1")
    #expect(try await client.next("D").last == UInt8(ascii: "1"))
    try await client.close()
    await server.close()
  }
}
