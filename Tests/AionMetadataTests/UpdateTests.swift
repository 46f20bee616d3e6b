import AionServer
import Foundation
import ServerSupport
import Testing

@Suite(
  "Updates, first parts as bounds, and other conveniences", .serialized, .timeLimit(.minutes(5)))
struct UpdateTests {
  @Test("An update can set a TTL, and remove it")
  func ttl() async throws {
    let plane = InMemoryControlPlane()
    for ttl in [Duration.seconds(3_600), nil] {
      try await plane.update("a", in: numbers, default: 0, ttl: ttl) { $0 += 1 }
      #expect(try await plane.expiry(of: "a", in: numbers)?.ttl == ttl)
    }
  }

  private struct Stop: Error {}

  @Test(
    "An update keeps the expiry, and creates a key only with a default",
    arguments: PlaneKind.allCases)
  func update(kind: PlaneKind) async throws {
    try await kind.run { tested in
      let plane = tested.plane
      try await plane.put(1, at: "a", in: numbers, ttl: .hour)
      #expect(try await plane.update("a", in: numbers) { $0 += 1 } == 2)
      #expect(try await plane.update("b", in: numbers) { $0 += 1 } == nil)
      #expect(try await plane.update("c", in: numbers, default: 5) { $0 += 1 } == 6)
      await #expect(throws: Stop.self) {
        try await plane.update("c", in: numbers) { _ in throw Stop() }
      }
      #expect(try await tested.stored == "a=2 c=6")
      #expect(try await plane.expiry(of: "a", in: numbers)?.ttl == .hour)
    }
  }

  @Test(
    "A rewrite goes on after an error, and changes each value once",
    arguments: [PlaneKind.embedded, .remote])
  func resuming(kind: PlaneKind) async throws {
    let pairs = Keyspace<Int>("pair/").keyed(by: Int.self, String.self)
    try await kind.run { tested in
      let plane = tested.plane
      try await plane.atomically { edit in
        for number in 0..<1_100 { try edit.put(1, at: (number, "é,/"), in: pairs) }
      }
      await #expect(throws: Stop.self) {
        try await plane.updateAll(pairs, progressAt: "done") { key, value in
          if key.0 == 1_050 { throw Stop() } else { value * 2 }
        }
      }
      for expected in [75, 0] {
        let changed = try await plane.updateAll(pairs, progressAt: "done") { key, value in
          key.0 == 1_099 ? nil : value * 2
        }
        #expect(changed == expected)
      }
      #expect(try await plane.list(pairs, limit: .max).map(\.value).reduce(0, +) == 2_199)
    }
  }

  @Test("A migration leaves new values, keeps expiries, and loses no unknown field")
  func migration() async throws {
    struct Old: Codable { var name: String }
    struct New: Codable { var names: [String] }
    let (plane, people) = (InMemoryControlPlane(), Keyspace<New>("p/"))
    func migrate(as name: String) async throws -> Int {
      try await plane.updateAll(people, from: Old.self, progressAt: name) { New(names: [$1.name]) }
    }
    try await plane.put(Old(name: "anna"), at: "a", in: Keyspace<Old>("p/"), ttl: .hour)
    try await plane.put(New(names: ["ben"]), at: "b", in: people)
    #expect(try await migrate(as: "first") == 1)
    #expect(try await plane.list(people, limit: 9).map(\.value.names) == [["anna"], ["ben"]])
    #expect(try await plane.expiry(of: "a", in: people)?.ttl == .hour)
    for (json, code) in [(#"{"name":"cleo","age":7}"#, "ZA110"), ("7", "22P02")] {
      try await plane.putMetadata(Array("p/c".utf8), value: Array(json.utf8))
      let refusal = await #expect(throws: ClusterError.self) { try await migrate(as: "second") }
      #expect(refusal?.sqlState == code)
    }
  }

  @Test("The progress is outside the keyspace, and belongs to one keyspace")
  func progress() async throws {
    let plane = InMemoryControlPlane()
    try await plane.updateAll(Keyspace<Int>("m/"), progressAt: "other") { $1 }
    for name in ["n/done", "other"] {
      let refusal = await #expect(throws: ClusterError.self) {
        try await plane.updateAll(numbers, progressAt: name) { $1 }
      }
      #expect(refusal?.sqlState == "ZA003")
    }
  }

  @Test("A first part bounds all keys that begin with it")
  func firstParts() async throws {
    let plane = InMemoryControlPlane()
    let timers = Keyspace<Int>("timer/").keyed(by: Date.self, String.self)
    let times = (0..<3).map { Date(timeIntervalSince1970: Double($0)) }
    for (number, key) in times.flatMap({ [($0, ""), ($0, "z")] }).enumerated() {
      try await plane.put(number, at: key, in: timers)
    }
    #expect(try await plane.keys(timers, before: times[1]).map(\.1) == ["", "z"])
    #expect(try await plane.list(timers, after: times[0], before: times[2]).map(\.value) == [2, 3])
    #expect(
      try await plane.list(timers, after: (times[0], ""), before: times[1]).map(\.value) == [1])
    #expect(try await plane.count(timers, after: times[1]) == 2)
    try await plane.atomically { edit in
      try edit.deleteAll(from: timers, before: times[1])
      #expect(try await edit.pick(from: timers, before: times[1]) == nil)
      #expect(try await edit.pick(from: timers, after: times[1])?.value == 4)
    }
    try await plane.deleteAll(from: timers, after: times[1])
    #expect(try await plane.list(timers, limit: 9).map(\.value) == [2, 3])
    let names = Keyspace<Int>("name/").keyed(by: String.self, Int.self, Int.self)
    for name in ["a", "a b", "a/", "ab"] { try await plane.put(0, at: (name, 1, 2), in: names) }
    #expect(try await plane.keys(names, after: "a", before: "ab").map(\.0) == ["a b", "a/"])
  }

  @Test("A transaction moves a value with its deadline", arguments: PlaneKind.allCases)
  func deadlines(kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.plane.put(1, at: "a", in: numbers, ttl: .hour)
      let deadline = try #require(await tested.plane.expiry(of: "a", in: numbers)?.deadline)
      try await tested.plane.atomically { edit in
        try await edit.put(
          1, at: "b", in: numbers, deadline: edit.expiry(of: "a", in: numbers)?.deadline)
        try edit.delete("a", from: numbers)
        try edit.add(1, to: "c", in: numbers, ttl: .hour)
        #expect(try await edit.expiry(of: "a", in: numbers) == nil)
        #expect(try await edit.expiry(of: "b", in: numbers)?.deadline == deadline)
        #expect(try await edit.expiry(of: "c", in: numbers)?.ttl == .hour)
      }
      #expect(try await tested.plane.expiry(of: "b", in: numbers)?.deadline == deadline)
    }
  }

  @Test("A passed bound matches its own key alone", arguments: PlaneKind.allCases)
  func bounds(kind: PlaneKind) async throws {
    try await kind.run { tested in
      let refusal = try await #require(throws: ClusterError.self) {
        try await tested.plane.atomically { edit in
          try edit.add(1, to: "a", in: numbers, atMost: 1)
          try edit.add(2, to: "ab", in: numbers, atMost: 1)
        }
      }
      #expect(
        ["a", "ab"].filter { Refusals.boundPassed(at: $0, in: numbers) ~= refusal } == ["ab"])
    }
  }

  @Test("An observer with a limit decodes only the first entries", arguments: PlaneKind.allCases)
  func observing(kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.fill(["a": 1, "b": 2])
      try await tested.plane.putMetadata(Array("n/z".utf8), value: [])
      var first = tested.plane.observeNewest(numbers, limit: 1).makeAsyncIterator()
      #expect(try await first.next().map(words) == "a=1")
      try await tested.plane.delete("a", from: numbers)
      #expect(try await first.next().map(words) == "b=2")
    }
  }
}
