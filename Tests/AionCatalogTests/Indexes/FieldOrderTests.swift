import AionCatalog
import AionModel
import Foundation
import TestSupport
import Testing

/// The scanner and the bytes are frozen, so these tests may get more cases, and never lose one.
@Suite("The fields of a value, and their order")
struct FieldOrderTests {
  private func bytes(of json: String, by list: String = "a") throws -> [UInt8]? {
    try IndexDefinition("i/", by: list).fieldBytes(of: Array(json.utf8))
  }

  private func bytes(ofField json: String, by list: String = "a") throws -> [UInt8] {
    try #require(try bytes(of: #"{"a":\#(json)}"#, by: list))
  }

  private func expectOrder(_ groups: [[String]], by list: String = "a") throws {
    var previous: [UInt8] = []
    for group in groups {
      let all = try group.map { try bytes(ofField: $0, by: list) }
      #expect(Set(all).count == 1, "\(group)")
      #expect(previous.lexicographicallyPrecedes(all[0]), "\(group)")
      #expect(previous.isEmpty || !all[0].starts(with: previous), "\(group)")
      previous = all[0]
    }
  }

  @Test("Booleans come first, then numbers by their exact value, then strings by their bytes")
  func order() throws {
    try expectOrder([
      ["false"], ["true"], ["-1e999999999"], ["-100", "-1e2", "-100.0"], ["-12.5"], ["-12"],
      ["-1e-400"], ["0", "-0", "0.000", "0e5", "-0E-7", "0e99999999999"], ["1e-999999999"],
      ["0.05", "5e-2", "0.5E-01"], ["1", "1.0", "10e-1", "0.1e+1", "1e0000000000000"], ["1.5"],
      ["9007199254740992"], ["9007199254740993"], ["1e400"], [#""""#], [#""\u0000""#],
      [#""\u0000\u0000""#], [#""\u0001""#], [#""\n""#, #""\u000a""#, #""\u000A""#],
      [#""/""#, #""\/""#], [#""A""#], [#""a""#, #""\u0061""#], [#""ab""#], [#""é""#, #""\u00e9""#],
      [#""😀""#, #""\ud83d\uDE00""#],
    ])
  }

  @Test("Dates compare as instants, and a string that is no date comes after them")
  func dates() throws {
    let groups = [
      ["0000-01-01T00:00:00Z"], ["1969-12-31T23:59:59.999Z"],
      ["2028-02-29T00:00:00Z", "2028-02-28t19:00:00.000-05:00", "2028-02-29 05:30:00+05:30"],
      ["2028-02-29T00:00:00.000000000001z"], ["2028-02-29T00:00:00.25Z"], ["2028-02-29T00:00:01Z"],
      ["9999-12-31T23:59:60Z"], [""], ["2027-02-29T00:00:00Z"], ["2028-01-01"],
      ["2028-01-01T00:00:00"], ["2028-01-01T00:00:00.Z"], ["2028-01-01T24:00:00Z"],
    ]
    try expectOrder([["7"]] + groups.map { $0.map { "\"\($0)\"" } }, by: "a:date")
    try expectOrder([[#""0a""#, #""0A""#], [#""0B""#]], by: "a:uuid")
  }

  @Test("The bytes never change")
  func frozen() throws {
    let json = #"{"d":"1970-01-01T00:00:01.50Z","c":"x\u0000","b":-0.012,"a":120}"#
    #expect(
      try bytes(of: json, by: "a,b,c,d:date")?.hexadecimal
        == "2280000003313200" + "2080000000cecdff" + "407800ff0001" + "3080000000013500")
  }

  @Test(
    "Only a top-level field counts, and of a repeated name the first",
    arguments: [
      #"{"a":1,"a":2}"#, #"{"\u0061":1}"#, " {\n\t\"a\" : 1 }\r\n", #"{"aa":2,"":3,"a":1}"#,
      #"{"b":{"a":2,"c":[[],{},{"a":[3,"]"]}]},"c":"\"a\":4","a":1}"#,
      #"{"a":1,"b":1e99999999999}"#,
    ])
  func found(json: String) throws { #expect(try bytes(of: json) == bytes(ofField: "1")) }

  @Test(
    "What is no JSON object is refused, even if the field is optional",
    arguments: [
      "", "1", "[]", "{", "{}x", "{}{}", #"{"a":1,}"#, #"{"a" 1}"#, "{a:1}", #"{"a":01}"#,
      #"{"a":1.}"#, #"{"a":.5}"#, #"{"a":+1}"#, #"{"a":1e}"#, #"{"a":-}"#, #"{"a":tru}"#,
      #"{"a":NaN}"#, #"{"b":"\x"}"#, #"{"b":"\u12"}"#, #"{"b":"\ud83d"}"#, #"{"b":"\ude00"}"#,
      #"{"b":"\ud83d\u0041"}"#, "{\"b\":\"\n\"}", #"{"b":[1,]}"#, #"{"b":[}}"#, #"{"b":{1}}"#,
      #"{"b":"\"#, "\u{FEFF}{}", #"{"a":1e1000000000}"#, #"{"a":{}}"#,
    ])
  func refused(json: String) {
    #expect(throws: IndexDefinition.Flaw.self) { try bytes(of: json, by: "a:optional") }
  }

  @Test("A value may nest 512 deep")
  func depth() throws {
    func nested(_ depth: Int) -> String {
      #"{"b":"# + String(repeating: "[", count: depth) + String(repeating: "]", count: depth) + "}"
    }
    #expect(try bytes(of: nested(511), by: "a:optional") == nil)
    for depth in [512, 500_000] {
      #expect(throws: IndexDefinition.Flaw.self) { try bytes(of: nested(depth), by: "a:optional") }
    }
  }

  @Test("Null is a missing field", arguments: ["{}", #"{"a":null}"#, #"{"a":null,"a":1}"#])
  func missing(json: String) throws {
    #expect(try bytes(of: json, by: "a:optional") == nil)
    #expect(throws: IndexDefinition.Flaw.self) { try bytes(of: json) }
  }

  @Test("Random numbers sort as their values do", arguments: 0..<3 as Range<UInt64>)
  func numbers(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    let drawn = (0..<300).flatMap { _ in
      [Double(bitPattern: random.next()), Double(Int.random(in: -999...999, using: &random)) / 8]
    }
    try expectOrder(Set(drawn.filter(\.isFinite)).sorted().map { ["\($0)"] })
  }

  @Test(
    "Foundation accepts each changed value that the scanner accepts",
    arguments: 0..<3 as Range<UInt64>)
  func fuzzing(seed: UInt64) {
    var random = SplitMix64(seed: seed)
    let valid = Array(
      #"{"b":[1.5,{"c":null},true],"a":"2030-01-01T00:00:00.5Z","d":"\u00e9"}"#.utf8)
    let index = IndexDefinition("i/", by: "a:date:optional")
    var accepted = 0
    for _ in 0..<TestRun.count(full: 100_000, quick: 1_000) {
      var json = valid
      for _ in 0..<Int.random(in: 1...2, using: &random) {
        let place = Int.random(in: json.indices, using: &random)
        let end = min(json.count, place + .random(in: 0...2, using: &random))
        json[place..<end] = valid.shuffled(using: &random).prefix(
          .random(in: 0...1, using: &random))
      }
      guard case .success = Result(catching: { try index.fieldBytes(of: json) }) else { continue }
      accepted += 1
      let parsed = try? JSONSerialization.jsonObject(with: Data(json))
      #expect(parsed != nil, "seed \(seed): \(json.escaped)")
    }
    #expect(accepted > 100)
  }
}
