import AionServer
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("Typed keys, and one way to read", .serialized, .timeLimit(.minutes(5)))
struct TypedKeyTests {
  private struct Inode: RawRepresentable, Hashable, KeyPart { let rawValue: Int }

  private enum Kind: String, KeyPart { case file, folder }

  private let links = Keyspace<Int>("link/").keyed(by: Inode.self, String.self)
  private let root = Inode(rawValue: 2)
  private let home = Inode(rawValue: 10)

  @Test(
    "A key has one stored form, and a listing can fix its first part", arguments: PlaneKind.allCases
  )
  func parts(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let plane = tested.plane
      try await plane.put(1, at: (home, "R&D"), in: links)
      try await plane.put(2, at: "a,/b", in: links.within(root))
      try await plane.put(3, at: (root, "R&D"), in: links)
      #expect(try await plane.get("R&D", from: links.within(home)) == 1)
      let names = Keyspace<Int>("link/").within(home).keyed(by: String.self)
      #expect(try await plane.get("R&D", from: names) == 1)
      #expect(try await words(plane.list(links.within(root))) == "R&D=3 a,/b=2")
      #expect(try await plane.keys(links, after: (root, "R&D")).map(\.0) == [root, home])
      let stored = "link/" + String(keyParts: 10, "R&D")
      #expect(try await plane.metadata(Array(stored.utf8)) != nil)
      var observed = plane.observe(links.within(home)).makeAsyncIterator()
      #expect(try await observed.next(isolation: nil).map(words) == "R&D=1")
    }
  }

  @Test("One part is stored as its text, and the rest of three or four as parts")
  func forms() async throws {
    let plane = InMemoryControlPlane()
    let all = Keyspace<Int>("")
    let deep = all.keyed(by: Kind.self, UInt8.self, Data.self, String.self)
    try await plane.put(1, at: "R&D", in: all.keyed(by: String.self))
    try await plane.put(
      2, at: "a b", in: deep.within(Kind.file).within(UInt8(7)).within(Data([171])))
    #expect(try await plane.keys(all) == ["R&D", "file,/00000000000000000007,/ab,/a,20b"])
  }

  @Test(
    "A key in another spelling is invalid, and the error names it",
    arguments: ["R&D", ",52", "a,/b"])
  func spelling(name: String) async throws {
    let plane = InMemoryControlPlane()
    try await plane.put(1, at: name, in: Keyspace<Int>("link/").within(root))
    let message = await expectRefusal(Refusals.invalidValue) { _ = try await plane.keys(links) }
    #expect(message.contains("link/00000000000000000002,/\(name)"))
    #expect(try await plane.keys(links.skippingInvalid { _, _ in }).isEmpty)
  }

  @Test("Dates and data sort as their values do, and come back as they were")
  func order() throws {
    for seed: UInt64 in 0..<200 {
      var random = SplitMix64(seed: seed)
      let comment: Comment = "seed \(seed): \(TestRun.command())"
      // Within some months of 2001, a `Date` is finer than a nanosecond.
      let (scale, sign) = ([1e9, 1e11][Int(seed % 2)], [1.0, -1.0][Int(seed / 2 % 2)])
      let dates =
        (0..<8).map { _ in
          Date(timeIntervalSinceReferenceDate: sign * .random(in: 1e8...scale, using: &random))
        }
        + [.distantPast, .distantFuture]
      let texts = dates.map(\.keyText).sorted()
      try #require(texts.map(Date.init(keyText:)) == dates.sorted(), comment)
      let blobs = (0..<8).map { length in
        Data((0..<length % 3).map { _ in .random(in: 0...255, using: &random) })
      }
      let sorted = blobs.sorted { $0.lexicographicallyPrecedes($1) }
      try #require(blobs.map(\.keyText).sorted().map(Data.init(keyText:)) == sorted, comment)
    }
  }

  @Test("A date that another language has written in microseconds is a valid key")
  func microseconds() {
    for fraction in ["123000000", "123456000", "999999000"] {
      let text = 1_799_000_000.keyText + "." + fraction
      #expect(Date(keyText: text)?.keyText == text)
    }
  }

  private func report(_ store: some KeyReader) async throws -> String {
    let many = try await store.get(["b", "x", "a", "b"], from: numbers).map { $0 ?? -1 }
    return try await "\(store.get("a", from: numbers) ?? 0) \(many) \(words(store.list(numbers))) "
      + "\(store.keys(numbers, reversed: true, limit: 1)) \(store.count(numbers, after: "a"))"
  }

  @Test("One function reads a plane, a snapshot, an edit and a hold", arguments: PlaneKind.allCases)
  func readers(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let plane = tested.plane
      for (key, value) in [("a", 1), ("b", 2)] { try await plane.put(value, at: key, in: numbers) }
      let expected = #"1 [2, -1, 1, 2] a=1 b=2 ["b"] 1"#
      #expect(try await report(plane) == expected)
      #expect(try await report(tested.state.reader) == expected)
      #expect(try await plane.atomically { try await report($0) } == expected)
      #expect(try await plane.atomically { _ in try await report(plane) } == expected)
      let held = try await plane.whileHolding("job", in: Keyspace("owner/"), ttl: .hour) {
        try await report($0)
      }
      #expect(held == expected)
    }
  }

  @Test(
    "A get of many keys depends on each of them, and on no other", arguments: PlaneKind.allCases)
  func many(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      for (key, attempts) in [("b", 1), ("c", 2)] {
        let counted = try await tested.race { edit in
          _ = try await edit.get(["a", "c"], from: numbers)
          try edit.put(1, at: "z", in: numbers)
        } against: {
          try await tested.other.put(1, at: key, in: numbers)
        }
        #expect(counted == attempts)
      }
    }
  }

  @Test("Values beyond one answer all come back", arguments: [PlaneKind.memory, .remote])
  func long(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let texts = Keyspace<String>("text/").keyed(by: Int.self)
      for key in 0..<10 {
        try await tested.plane.put(String(repeating: "x", count: 900_000 + key), at: key, in: texts)
      }
      let values = try await tested.plane.get(Array(0...10), from: texts)
      #expect(values.map { $0?.utf8.count } == (0..<10).map { 900_000 + $0 } + [nil])
      await expectRefusal(Refusals.overLimit) {
        _ = try await tested.plane.get(Array(0...65_536), from: texts)
      }
    }
  }

  @Test(
    "A range is deleted without its bounds, and never without any", arguments: PlaneKind.allCases)
  func range(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.fill(["a": 1, "b": 2, "c": 3, "d": 4])
      #expect(try await tested.plane.deleteAll(from: numbers, after: "a", before: "d"))
      #expect(try await !tested.plane.deleteAll(from: numbers, after: "d"))
      await expectRefusal(Refusals.invalidArgument) {
        try await tested.plane.deleteAll(from: Keyspace<Int>(""))
      }
      #expect(try await tested.stored == "a=1 d=4")
    }
  }
}
