import AionServer
import Foundation
import Testing

@Suite("Typed values", .serialized, .timeLimit(.minutes(5)))
struct ValueTests {
  @Test(
    "A value is stored as plain JSON with sorted keys, and comes back",
    arguments: PlaneKind.allCases)
  func roundTrip(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let value = Sample(
        zone: "Zürich", since: Date(timeIntervalSince1970: 86_400.25), bytes: Data([0xFF]),
        site: URL(string: "https://example.org/a"))
      try await tested.plane.put(value, at: "ab", in: samples)
      let bytes = try await tested.state.metadata(Array("s/ab".utf8))?.value
      #expect(
        bytes?.plainText == #"{"bytes":"/w==","since":"1970-01-02T00:00:00.25Z","#
          + #""site":"https://example.org/a","zone":"Zürich"}"#)
      #expect(try await tested.plane.get("ab", from: samples) == value)
      #expect(try await tested.state.get("ab", from: samples) == value)
      #expect(try await tested.plane.get("a", from: samples) == nil)
      #expect(try await tested.plane.delete("ab", from: samples))
      #expect(try await tested.plane.get("ab", from: samples) == nil)
    }
  }

  @Test("Listings go through all pages", arguments: PlaneKind.allCases)
  func pages(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let texts = Keyspace<String>("t/")
      let long = String(repeating: "v", count: 600_000)
      for key in ["c", "a", "b"] {
        try await tested.plane.put(key == "c" ? "" : long, at: key, in: texts)
      }
      try await tested.plane.put(1, at: "t", in: Keyspace<Int>(""))
      var keys: [String] = []
      for try await (key, _) in tested.plane.list(texts) { keys.append(key) }
      #expect(keys == ["a", "b", "c"])
      #expect(try await tested.plane.atomically { try await $0.list(texts).map(\.key) } == keys)
    }
  }

  @Test(
    "A value that does not decode names its key and its field",
    arguments: [
      (#"{}"#, "the field zone is missing"), (#"{"zone":1}"#, "the field zone is no String"),
      (#"{"zone":null}"#, "the field zone is null"), ("{", "the value is invalid"),
      (#"{"zone":"","since":"today"}"#, "the field since is invalid"),
      (#"{"zone":"","ports":[1,"a"]}"#, "the field ports.1 is no Int"),
    ])
  func undecodable(json: String, reason: String) async throws {
    let plane = InMemoryControlPlane()
    try await plane.putMetadata(Array("s/a".utf8), value: Array(json.utf8))
    let error = await #expect(throws: ClusterError.self) { try await plane.get("a", from: samples) }
    #expect(
      error?.message.contains(#"metadata "s/a" is no Sample: "# + reason) == true, "\(error as Any)"
    )
  }

  @Test("A date comes back exactly, and those of other languages are read")
  func dates() async throws {
    let (plane, dates) = (InMemoryControlPlane(), Keyspace<[Date]>("d/"))
    var random = SplitMix64(seed: 1)
    let written =
      (0..<200).map { _ in
        Date(timeIntervalSinceReferenceDate: .random(in: 1e7...4e9, using: &random))
      }
      + [.distantPast, .distantFuture, Date(timeIntervalSince1970: -0.5)]
    try await plane.put(written, at: "a", in: dates)
    #expect(try await plane.get("a", from: dates) == written)
    try await plane.put(["1970-01-01T01:00:01.500000+01:00"], at: "a", in: Keyspace("d/"))
    #expect(try await plane.get("a", from: dates) == [Date(timeIntervalSince1970: 1.5)])
    await #expect(throws: ClusterError.self) {
      try await plane.put([Date(timeIntervalSince1970: .nan)], at: "a", in: dates)
    }
  }

  @Test("A wall time converts to and from a date, and stops at its ends")
  func wallTime() {
    let date = Date(timeIntervalSince1970: 1_800_000_000.5)
    #expect(WallTime(date).nanosecondsSince1970 == 1_800_000_000_500_000_000)
    #expect((WallTime(date) + .seconds(90) - .seconds(30)).date == date + 60)
    #expect(WallTime(.distantFuture).nanosecondsSince1970 == .max)
    #expect((WallTime(.distantPast) - .seconds(1)).nanosecondsSince1970 == .min)
  }
}

private struct Sample: Codable, Equatable {
  var zone: String
  var since: Date?
  var bytes: Data?
  var site: URL?
  var ports: [Int]?
}

private let samples = Keyspace<Sample>("s/")
