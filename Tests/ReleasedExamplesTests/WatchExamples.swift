import AionCluster
import ServerSupport
import Testing

@Suite("The examples of watching", .timeLimit(.minutes(5)))
struct WatchExamples {
  /// Ends a loop that would otherwise wait for further changes.
  private struct Enough: Error {}

  private let store = InMemoryControlPlane()

  @Test("A watch of a keyspace begins with its present entries")
  func keyspace() async throws {
    var names: [String] = []
    func show(_ all: [Keyspace<Plan>.Entry]) {
      names = all.map(\.key)
      store.endWatches()
    }
    try await store.put(Plan(seats: 50), at: "gold", in: plans)
    try await store.put(Plan(seats: 1), at: "free", in: plans)
    for try await all in store.observeNewest(plans) {
      show(all)  // every plan, in the order of the keys
    }
    #expect(names == ["free", "gold"])
  }

  @Test("A flag that does not exist is off")
  func flag() async throws {
    var banners: [Bool] = []
    func showBanner(_ isOn: Bool) {
      banners.append(isOn)
      store.endWatches()
    }
    let flags = Keyspace<Bool>("flag/")

    for try await isOn in store.observeNewest("maintenance", in: flags) {
      showBanner(isOn ?? false)  // nil while the key does not exist
    }
    #expect(banners == [false])
  }

  @Test("observe leaves out no step")
  func steps() async throws {
    var recorded: [Int?] = []
    func record(_ percent: Int?) async throws {
      recorded.append(percent)
      if percent == 3 { throw Enough() }
      guard percent == nil else { return }
      for step in 1...3 { try await store.put(step, at: "upload", in: progress) }
    }
    do {
      for try await percent in store.observe("upload", in: progress) {
        try await record(percent)
      }
    } catch is Enough {}
    #expect(recorded == [nil, 1, 2, 3])
  }

  @Test("A copy of a prefix gets the listed keys, and then a deletion")
  func copyOfPrefix() async throws {
    let prefix = Array("plan/".utf8)
    var values: [[UInt8]?] = []
    func update(_ key: [UInt8], _ value: [UInt8]?) async throws {
      values.append(value)
      guard value != nil else { throw Enough() }
      try await store.deleteMetadata(key)
    }
    try await store.putMetadata(prefix + [1], value: [2])
    do {
      var page = try await store.metadata(prefix: prefix)
      while true {
        for entry in page.entries { try await update(entry.key, entry.value) }
        guard let next = page.next else { break }
        page = try await store.metadata(prefix: prefix, after: next)
      }

      for try await change in store.metadataChanges(prefix: prefix, from: page.index.next) {
        for edit in change.edits { try await update(edit.key, edit.value) }  // nil: deleted
      }
    } catch is Enough {}
    #expect(values == [[2], nil])
  }

  @Test("A filter passes only the commits under its prefix")
  func commitsAfterSnapshot() async throws {
    var handled: [LogIndex] = []
    func handle(_ change: Change) throws {
      handled.append(change.index)
      throw Enough()
    }
    let snapshot = store.snapshot()
    try await store.put(1, at: "upload", in: progress)
    let index = try await store.put(Plan(seats: 1), at: "free", in: plans)
    do {
      let filter = ChangeFilter.metadata(prefix: Array("plan/".utf8))
      for try await change in store.changes(from: snapshot.applied.next, matching: filter) {
        try handle(change)
      }
    } catch is Enough {}
    #expect(handled == [index])
  }
}
