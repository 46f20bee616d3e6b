import AionServer
import Synchronization
import Testing

@Suite("Observation", .serialized, .timeLimit(.minutes(5)))
struct ObservationTests {
  @Test(
    "It gives the present entries, then each whole transaction, and ends at the close",
    arguments: PlaneKind.allCases)
  func states(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.plane.put(1, at: "b", in: numbers)
      var all = tested.plane.observe(numbers).makeAsyncIterator()
      #expect(try await all.next(isolation: nil).map(words) == "b=1")
      try await tested.plane.atomically { edit in
        try edit.put("no number", at: "a", in: Keyspace("n/"))
        try edit.put(2, at: "a", in: numbers)
        try await edit.add(2, to: "b")
      }
      try await tested.fill(["a": 2])
      try await tested.other.delete("a", from: numbers)
      #expect(try await all.next(isolation: nil).map(words) == "a=2 b=3")
      #expect(try await all.next(isolation: nil).map(words) == "b=3")
      await tested.close()
      #expect(try await all.next(isolation: nil).map(words) == nil)
    }
  }

  @Test("The observer of a key does not hear of longer keys", arguments: PlaneKind.allCases)
  func key(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.plane.put(1, at: "ab", in: numbers)
      var seen: [Int?] = []
      for try await value in tested.plane.observe("a", in: numbers) {
        seen.append(value)
        if seen.count == 3 { break }
        guard seen.count == 1 else { continue }
        try await tested.fill(["ab": 2, "a": 3])
        try await tested.other.delete("a", from: numbers)
      }
      #expect(seen == [nil, 3, nil])
    }
  }

  @Test(
    "It lists again after a gap, also while its database is dropped", arguments: PlaneKind.allCases)
  func gap(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let own = try await tested.plane.atomically { edit in
        let own = Keyspace<Int>("n/", in: try await edit.createDatabase(.init("shop")).id)
        for number in 0..<1_100 { try edit.put(number, at: "\(number)", in: own) }
        return own
      }
      var changes: ArraySlice<Command> = [
        .dropKeeping(.database(own.database)), .undrop(.database(own.database)),
        .deleteMetadataPrefix(Array("n/".utf8), in: own.database),
      ]
      var counts: [Int] = []
      for try await all in tested.plane.observe(own) {
        counts.append(all.count)
        guard let change = changes.popFirst() else { break }
        _ = try await tested.other.propose(change)
      }
      #expect(counts == [1_100, 0, 1_100, 0])
    }
  }

  @Test(
    "A busy observer of the newest state leaves out the others, and ends at the close",
    arguments: PlaneKind.allCases)
  func newest(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.plane.put(0, at: "gone", in: numbers)
      var all = tested.plane.observeNewest(numbers).makeAsyncIterator()
      #expect(try await all.next(isolation: nil).map(words) == "gone=0")
      var twin = tested.plane.observeNewest(numbers).makeAsyncIterator()
      _ = try await twin.next(isolation: nil)
      try await tested.other.delete("gone", from: numbers)
      for value in 1...200 { try await tested.other.put(value, at: value % 40, in: numbers) }
      let present = try await tested.stored
      // Only states that have arrived can be left out, so the observer stays busy until then.
      while try await twin.next(isolation: nil).map(words) ?? present != present {}
      var outdated = 0
      while try await all.next(isolation: nil).map(words) ?? present != present { outdated += 1 }
      #expect(outdated < 50)
      #expect(try await tested.plane.observeNewest(0, in: numbers).first { _ in true } == 200)
      await tested.close()
      #expect(try await all.next(isolation: nil).map(words) == nil)
    }
  }

  @Test(
    "A busy observer of the newest state hears of a key that was deleted and put back",
    arguments: PlaneKind.allCases)
  func putBack(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.plane.put(1, at: "job", in: numbers)
      var all = tested.plane.observeNewest(numbers).makeAsyncIterator()
      var one = tested.plane.observeNewest("job", in: numbers).makeAsyncIterator()
      #expect(try await all.next(isolation: nil).map(words) == "job=1")
      #expect(try await one.next(isolation: nil) == 1)
      // In one entry, so that no observer can see the state in between.
      try await tested.other.atomically { edit in
        try edit.delete("job", from: numbers)
        try edit.put(1, at: "job", in: numbers)
      }
      #expect(try await all.next(isolation: nil).map(words) == "job=1")
      #expect(try await one.next(isolation: nil) == 1)
    }
  }

  @Test("After a gap, a key that was put back differs from the copy, and an untouched one does not")
  func putBackInGap() async throws {
    let plane = InMemoryControlPlane()
    func listed() async throws -> MetadataCopy {
      var follower = MetadataFollower(of: MetadataQuery(prefix: numbers.stored("")), on: plane)
      var copy = MetadataCopy(in: .cluster)
      copy.apply(try await follower.next())
      return copy
    }
    for key in ["job", "other"] { try await plane.put(1, at: key, in: numbers) }
    let earlier = try await listed()
    try await plane.delete("job", from: numbers)
    try await plane.put(1, at: "job", in: numbers)
    #expect(try await listed().edits(since: earlier).map(\.key) == [numbers.stored("job").bytes])
  }

  @Test("An observer of the newest state ends when it is cancelled, or finds no database")
  func newestEnding() async throws {
    let plane = InMemoryControlPlane()
    await #expect(throws: ClusterError.unknownDatabase(.id(9))) {
      try await plane.observeNewest(Keyspace<Int>("n/", in: 9)).first { _ in true }
    }
    let (begun, signal) = AsyncStream<Void>.makeStream()
    let observer = Task { for try await _ in plane.observeNewest(numbers) { signal.finish() } }
    for await _ in begun {}
    observer.cancel()
    await #expect(throws: ClusterError.cancelled) { try await observer.value }
  }

  @Test("Observers and listings can go past a value that does not decode, and name it")
  func invalid() async throws {
    let (plane, texts) = (InMemoryControlPlane(), Keyspace<String>("n/"))
    let skipped = Mutex<[String]>([])
    let readable = numbers.skippingInvalid { key, _ in skipped.withLock { $0.append(key) } }
    try await plane.put("one", at: "a", in: texts)
    try await plane.put(2, at: "b", in: numbers)
    #expect(try words(await plane.list(readable).reduce([]) { $0 + [$1] }) == "b=2")
    #expect(try words(plane.snapshot().list(readable)) == "b=2")
    #expect(try words(await plane.atomically { try await $0.list(readable) }) == "b=2")
    await #expect(throws: ClusterError.self) { try await plane.get("a", from: readable) }
    var all = plane.observe(readable).makeAsyncIterator()
    #expect(try await all.next(isolation: nil).map(words) == "b=2")
    try await plane.put(1, at: "a", in: numbers)
    try await plane.put("two", at: "b", in: texts)
    #expect(try await all.next(isolation: nil).map(words) == "a=1 b=2")
    #expect(try await all.next(isolation: nil).map(words) == "a=1")
    #expect(skipped.withLock { $0 } == ["a", "a", "a", "a", "b"])
  }

  @Test(
    "Pages of different states become one state, also for a client that may see only its entries",
    arguments: [nil, ClusterError.other(sqlState: "42501", message: "not for the role keys")])
  func pages(refusal: ClusterError?) async throws {
    let plane = RestlessPlane(outage: refusal)
    for key in ["a", "b", "b/1", "c"] { try await plane.put(0, at: key, in: numbers) }
    let first = try await plane.observe(numbers).first { _ in true }
    #expect(first.map(words) == "a=-3 b=0 c=3")
  }

  @Test("A range that is deleted beside the pages takes only its own keys out of a listing")
  func deletedRange() async throws {
    let plane = RestlessPlane()
    for key in ["a", "r1", "r2", "r3"] { try await plane.put(0, at: key, in: numbers) }
    let first = try await plane.observe(numbers).first { _ in true }
    #expect(first?.map(\.key) == ["a", "c", "r1", "r3"])
  }

  @Test("A listing that outlasts the kept changes is read once, and its watch goes on")
  func longListing() async throws {
    let plane = ForgetfulPlane(keeping: 2)
    for key in ["a", "b", "c", "d", "e"] { try await plane.cluster.put(0, at: key, in: numbers) }
    var all = plane.observe(numbers).makeAsyncIterator()
    #expect(try await all.next(isolation: nil).map(words) == "a=0 b=0 c=0 d=0 e=0")
    try await plane.cluster.put(1, at: "a", in: numbers)
    #expect(try await all.next(isolation: nil).map(words) == "a=1 b=0 c=0 d=0 e=0")
    #expect(plane.pages == 5)
  }

  @Test("A first listing whose changes are lost each time ends with the reason")
  func lostChanges() async throws {
    let plane = RestlessPlane(outage: .compacted(asked: 1, oldest: 9))
    let error = await #expect(throws: ClusterError.self) {
      try await plane.observe(numbers).first { _ in true }
    }
    #expect(error?.message.contains("listed 3 times") == true)
  }

  @Test("The first listing fails if the group goes away before its pages are one state")
  func outage() async throws {
    let plane = RestlessPlane(outage: .unreachable(reason: "it is gone"))
    await #expect(throws: ClusterError.unreachable(reason: "it is gone")) {
      try await plane.observe(numbers).first { _ in true }
    }
  }
}

/// Answers with one entry a page, and makes a transfer before each.
private final class RestlessPlane: FakeClient {
  let cluster = InMemoryControlPlane()
  private let outage: ClusterError?

  init(outage: ClusterError? = nil) { self.outage = outage }

  func watch(_ interest: Interest, from index: LogIndex, in era: Era) -> any PageReader {
    if let outage, !outage.isForbidden || interest == .everything {
      return FailedWatch(error: outage)
    }
    return ChangeWatch(interest, from: index, in: cluster.feed, era: era)
  }

  func answer<Asked: StateQuery>(to query: Asked) async throws(ClusterError) -> Asked.Answer {
    try? await cluster.atomically { edit in
      let first = try await edit.number("a")
      if outage == nil {
        // Starting again after each of these would never end.
        try edit.deleteAll(from: Keyspace<Int>(startingWith: "n/a"))
        try edit.deleteAll(from: Keyspace<Int>("n/b/"))
        try edit.deleteAll(from: numbers, after: "r1", before: "r3")
      } else {
        try edit.delete("b/1", from: numbers)
      }
      try edit.put(first - 1, at: "a", in: numbers)
      try await edit.add(1, to: "c")
    }
    let answer = try query.answer(from: snapshot())
    guard var page = answer as? MetadataPage, page.entries.count > 1 else { return answer }
    page.entries = [page.entries[0]]
    page.next = page.entries[0].key
    page.mark = ListingMark(index: page.index, readAt: page.index, fingerprint: 0)
    return page as? Asked.Answer ?? answer
  }
}

/// Answers with one entry a page, all from the state of the first, and writes another key after
/// each. A new watch can begin only at the last few changes.
private final class ForgetfulPlane: FakeClient {
  let cluster = InMemoryControlPlane()
  private let kept: UInt64
  private let reads = Mutex<(pinned: ClusterSnapshot?, pages: Int)>((nil, 0))

  init(keeping kept: UInt64) { self.kept = kept }

  var pages: Int { reads.withLock { $0.pages } }

  func watch(_ interest: Interest, from index: LogIndex, in era: Era) -> any PageReader {
    guard index.rawValue + kept > snapshot().applied.rawValue else {
      return FailedWatch(error: .compacted(asked: 1, oldest: 2))
    }
    return ChangeWatch(interest, from: index, in: cluster.feed, era: era)
  }

  func answer<Asked: StateQuery>(to query: Asked) async throws(ClusterError) -> Asked.Answer {
    let state = reads.withLock { reads in
      let state = reads.pinned.flatMap { query.pin?.index == $0.applied ? $0 : nil }
      reads = (state ?? snapshot(), reads.pages + 1)
      return state ?? snapshot()
    }
    _ = try cluster.propose(CommandBatch([.putMetadata([1], value: [])]))
    let answer = try query.answer(from: state)
    guard var page = answer as? MetadataPage, page.entries.count > 1 else { return answer }
    page.entries = [page.entries[0]]
    page.next = page.entries[0].key
    page.mark = ListingMark(index: page.index, readAt: page.index, fingerprint: 0)
    return page as? Asked.Answer ?? answer
  }
}
