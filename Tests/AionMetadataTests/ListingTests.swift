import AionServer
import Testing

@Suite("A listing shows one state", .serialized, .timeLimit(.minutes(10)))
struct ListingTests {
  private let prefix = Array("n/".utf8)

  @Test("Pages by next do not see the writes between them", arguments: PlaneKind.allCases)
  func pages(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      for key in ["a", "b", "c"] { try await tested.plane.put(100, at: key, in: numbers) }
      var pages = [try await tested.plane.metadata(prefix: prefix, limit: 1)]
      while let next = pages.last?.next {
        try await tested.plane.put(pages.count, at: "c", in: numbers)
        // Another listing of the same client must not take the place of this one.
        _ = try await tested.plane.keys(numbers)
        pages.append(try await tested.plane.metadata(prefix: prefix, after: next, limit: 1))
      }
      #expect(
        pages.flatMap(\.entries).map(\.value) == Array(repeating: Array("100".utf8), count: 3))
      #expect(Set(pages.map(\.index)).count == 1)
    }
  }

  @Test(
    "Keys are listed without their prefix, also between keys that are no ASCII",
    arguments: PlaneKind.allCases, [false, true])
  func names(on kind: PlaneKind, isReversed: Bool) async throws {
    try await kind.run { tested in
      let keys = (100..<400).map { $0.isMultiple(of: 7) ? "\($0)é" : "\($0)" }
      let all = keys + (100..<300).map { "ü/\($0)" }
      try await tested.plane.atomically { edit in
        for key in all { try edit.put(1, at: key, in: numbers) }
        // In their leaves the keys have less in common than the prefix.
        for prefix in ["m/", "o/"] { try edit.put(1, at: "a", in: Keyspace<Int>(prefix)) }
      }
      let expected = isReversed ? all.reversed() : all
      for limit in [1, 130, 1_000] {
        let names = try await tested.plane.keys(numbers, reversed: isReversed, limit: limit)
        #expect(names == Array(expected.prefix(limit)))
      }
    }
  }

  @Test("A loop gets all entries before an invalid one, in order", arguments: PlaneKind.allCases)
  func invalid(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.plane.atomically { edit in
        for number in 100..<500 { try edit.put(number, at: "\(number)", in: numbers) }
        try edit.put("no number", at: "450", in: Keyspace<String>("n/"))
      }
      var seen: [Int] = []
      await #expect(throws: ClusterError.self) {
        for try await entry in tested.plane.list(numbers) { seen.append(entry.value) }
      }
      #expect(seen == Array(100..<450))
    }
  }

  @Test("A loop over a keyspace does not see the writes meanwhile", arguments: PlaneKind.allCases)
  func loop(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let texts = Keyspace<String>("t/")
      for key in ["a", "b", "c"] {
        try await tested.plane.put(String(repeating: "x", count: 600_000), at: key, in: texts)
      }
      var keys: [String] = []
      for try await (key, _) in tested.plane.list(texts) {
        keys.append(key)
        try await tested.plane.delete("c", from: texts)
      }
      #expect(keys == ["a", "b", "c"])
    }
  }

  @Test("A snapshot and a condition take next as its key, also a key of the greatest length")
  func bounds() async throws {
    try await PlaneKind.memory.run { tested in
      let plane = tested.plane
      let longest = [UInt8](repeating: 2, count: 1_024)
      for key in [[1], [1, 0], longest, [3]] { try await plane.putMetadata(key, value: []) }
      let next = try #require(await plane.metadata(prefix: [], limit: 1).next)
      #expect(try await tested.state.metadata(prefix: [], after: next).entries.count == 3)
      _ = try await plane.propose(.check(.metadataRange(before: next, hasCount: 0)))
      _ = try await plane.propose(.check(.metadataRange(from: next, hasCount: 4)))
      let later = try await plane.metadata(prefix: [], limit: 3).next
      #expect(try await plane.metadata(prefix: [], after: later).entries.map(\.key) == [[3]])
    }
  }

  @Test(
    "In this process, a state goes with its last page, for newer ones, and with the history",
    arguments: ["finished", "pushed out", "forgotten"])
  func dropped(how: String) async throws {
    try await PlaneKind.memory.run { tested in
      let plane = tested.plane
      try await tested.fill(["a": 1, "b": 1])
      let next = try await plane.metadata(prefix: prefix, limit: 1).next
      if how == "finished" { _ = try await plane.metadata(prefix: prefix, after: next) }
      for value in 2...(how == "pushed out" ? 17 : 2) {
        try await tested.fill(["b": value])
        _ = try await plane.metadata(prefix: prefix, limit: 1)
      }
      for value in 0..<(how == "forgotten" ? 2 : 0) {
        let put = Command.putMetadata([1], value: [UInt8(value)])
        _ = try await plane.propose(CommandBatch(Array(repeating: put, count: 40_000)))
      }
      let refusal = await #expect(throws: ClusterError.self) {
        try await plane.metadata(prefix: prefix, after: next)
      }
      #expect(Refusals.listingChanged ~= (refusal ?? .closed))
    }
  }

  @Test("A restored log, whose keys may be older ones, continues no listing")
  func restored() throws {
    var state = ClusterState()
    let commands: [Command] = [.putMetadata([1], value: []), .putMetadata([2], value: [])]
    state.apply(CommandBatch([.raiseFeatureLevel(to: .newest)] + commands), at: 1)
    var backup = ClusterState(state.snapshot)
    state.apply(CommandBatch(.putMetadata([2], value: [1])), at: 2)
    let all = MetadataKey(database: .cluster, bytes: [])
    var rest = MetadataQuery(prefix: all, after: [1])
    rest.mark = try MetadataQuery(prefix: all, limit: 1).answer(from: state.snapshot).mark
    #expect(throws: Refusals.listingChanged(2)) { try rest.answer(from: backup.snapshot) }
    backup.advance(to: LogIndex(1 << 50))
    #expect(throws: Refusals.listingChanged(2)) { try rest.answer(from: backup.snapshot) }
  }

  @Test("A page that cannot say which state it shows is an error, and no mixed listing")
  func withoutMark() async throws {
    let plane = PlaneWithoutMarks()
    for key in ["a", "b"] { try await plane.put(1, at: key, in: numbers) }
    await #expect(throws: ClusterError.lacking("the mark of a page")) {
      try await plane.metadata(prefix: prefix, limit: 1)
    }
  }

  @Test("Many listings of one state do not push each other out")
  func sharedState() async throws {
    let plane = InMemoryControlPlane()
    for key in ["a", "b"] { try await plane.put(1, at: key, in: numbers) }
    var positions: [[UInt8]?] = []
    for _ in 0..<100 { positions.append(try await plane.metadata(prefix: prefix, limit: 1).next) }
    try await plane.put(2, at: "b", in: numbers)
    for next in positions {
      let page = try await plane.metadata(prefix: prefix, after: next)
      #expect(page.entries.map(\.value) == [Array("1".utf8)])
    }
  }
}

/// A client whose member makes no marks, as before release 0.8.0.
private final class PlaneWithoutMarks: FakeClient {
  let cluster = InMemoryControlPlane()

  func answer<Asked: StateQuery>(to query: Asked) throws(ClusterError) -> Asked.Answer {
    guard var understood = query as? MetadataQuery else { throw .closed }
    understood.mark = nil
    var page = try understood.answer(from: snapshot())
    page.mark = nil
    guard let answer = page as? Asked.Answer else { throw .closed }
    return answer
  }
}
