import AionPostgres
import AionSQL
import Testing

@Suite("Values that clients send in binary")
struct ParameterTests {
  /// `{7,NULL}` of integers: dimensions, whether there are nulls, the type; length and first
  /// subscript; each value behind its length.
  private static let list: [UInt8] =
    [0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 23, 0, 0, 0, 2, 0, 0, 0, 1]
    + [0, 0, 0, 4, 0, 0, 0, 7, 0xFF, 0xFF, 0xFF, 0xFF]

  private let reader: Reader

  init() throws { reader = Reader(source: try .sample()) }

  /// Prepares `SELECT $1`, sends messages up to the next `sync`, and returns the replies.
  private func answer(_ bytes: [UInt8], as type: TypeID) throws -> [String] {
    var session = Session(user: reader.user)
    let messages: [FrontendMessage] = [
      .parse(name: "", text: "SELECT $1", types: [type]),
      .bind(Binding(formats: [.binary], values: [bytes])), .execute(portal: "", maximumRows: 0),
      .sync,
    ]
    return try messages.flatMap { try reader.run($0, &session) }.dropFirst().map { $0 }
  }

  @Test("Dates are read as days, times as microseconds")
  func times() throws {
    let end = ["SELECT 1", "ready idle"]
    #expect(try answer([0, 0, 0, 31], as: 1082) == ["bindComplete", "row 2000-02-01"] + end)
    #expect(
      try answer([0x7F, 0xFF, 0xFF, 0xFF], as: 1082) == ["bindComplete", "row infinity"] + end)
    #expect(
      try answer([0x7F, 0xFF, 0xFF, 0], as: 1082)
        == ["error 22003 date out of range", "ready idle"])
    let second: [UInt8] = [0, 0, 0, 0, 0, 0x0F, 0x42, 0x40]
    #expect(
      try answer(second, as: 1114) == ["bindComplete", "row 2000-01-01 00:00:01"] + end)
  }

  @Test("Arrays and spans of time are read")
  func values() throws {
    let end = ["SELECT 1", "ready idle"]
    #expect(try answer(Self.list, as: 1007) == ["bindComplete", "row {7,NULL}"] + end)
    let empty: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 23]
    #expect(try answer(empty, as: 1007) == ["bindComplete", "row {}"] + end)
    let span: [UInt8] = [0, 0, 0, 0, 0, 0x0F, 0x42, 0x40, 0, 0, 0, 1, 0, 0, 0, 0]
    #expect(try answer(span, as: 1186) == ["bindComplete", "row 1 day 00:00:01"] + end)
    let longest: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 0x7F, 0xFF, 0xFF, 0xFF, 0, 0, 0, 0]
    #expect(try answer(longest, as: 1186) == ["bindComplete", "row 2147483647 days"] + end)
    let months: [UInt8] = Array(repeating: 0, count: 15) + [2]
    #expect(try answer(months, as: 1186) == ["bindComplete", "row 2 mons"] + end)
    // 1, 0 and 4 groups of digits, the sign, the digits behind the point: -12.5.
    let number: [UInt8] = [0, 2, 0, 0, 0x40, 0, 0, 1, 0, 12, 0x13, 0x88]
    #expect(try answer(number, as: 1700) == ["bindComplete", "row -12.5"] + end)
  }

  @Test("Malformed ones are refused, and the session goes on at the next sync")
  func malformed() throws {
    let refusal = { (type: String) in
      ["error 22P03 incorrect binary data format of type \(type)", "ready idle"]
    }
    for count in 0..<Self.list.count {
      #expect(try answer(Array(Self.list.prefix(count)), as: 1007) == refusal("integer[]"))
    }
    #expect(try answer(Self.list + [0], as: 1007) == refusal("integer[]"))
    #expect(try answer([1, 2, 3], as: 23) == refusal("integer"))
    #expect(try answer([], as: 1186) == refusal("interval"))
  }

  @Test("Arrays of arrays, which could nest without end, are refused")
  func nesting() throws {
    var nested = Self.list
    nested[11] = 22
    #expect(
      try answer(nested, as: 1007) == [
        "error 42804 binary data has array element type 22 instead of expected 23", "ready idle",
      ])
  }

  @Test("A message that cannot be read is an error of its statement")
  func unreadable() throws {
    let error = PostgresError(.protocolViolation, "invalid message format")
    var session = Session(user: reader.user)
    let messages: [FrontendMessage] = [
      .malformed(error, isExtended: true), .query("SHOW jit"), .sync,
      .malformed(error, isExtended: false), .functionCall, .query("SELECT 1"),
    ]
    #expect(
      try messages.flatMap { try reader.run($0, &session) } == [
        "error 08P01 invalid message format", "ready idle",
        "error 08P01 invalid message format", "ready idle",
        "error 0A000 functions are called in statements only", "ready idle",
        "columns ?column? int4", "row 1", "SELECT 1", "ready idle",
      ])
  }
}
