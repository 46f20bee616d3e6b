import AionCluster
import Testing

@Suite("The examples of keys and values", .timeLimit(.minutes(5)))
struct KeyExamples {
  private let store = InMemoryControlPlane()

  private func addPlans() async throws {
    try await store.put(Plan(seats: 1), at: "free", in: plans)
    try await store.put(Plan(seats: 50), at: "gold", in: plans)
  }

  @Test("Values are put, read, listed and deleted")
  func basics() async throws {
    var offers: [String: Int] = [:]
    struct Plan: Codable { var seats: Int }
    let plans = Keyspace<Plan>("plan/")

    try await store.put(Plan(seats: 1), at: "free", in: plans)
    try await store.put(Plan(seats: 50), at: "gold", in: plans)

    let gold = try await store.get("gold", from: plans)  // nil if there is no such key

    for try await (name, plan) in store.list(plans) {
      offers[name] = plan.seats
    }

    try await store.delete("free", from: plans)
    #expect(gold?.seats == 50)
    #expect(offers == ["free": 1, "gold": 50])
    #expect(try await store.keys(plans) == ["gold"])
  }

  @Test("A keyspace is read in pages")
  func paging() async throws {
    var sizes: [Int] = []
    func show(_ page: [Keyspace<Plan>.Entry]) { sizes.append(page.count) }
    try await store.atomically { edit in
      for number in 0..<150 { try edit.put(Plan(seats: 1), at: number, in: plans) }
    }
    var page = try await store.list(plans, limit: 100)
    while let last = page.last {
      show(page)
      page = try await store.list(plans, after: last.key, limit: 100)
    }
    #expect(sizes == [100, 50])
  }

  @Test("A search finds the keys that begin with a text, and returns the rest of each")
  func search() async throws {
    try await addPlans()
    let matches = try await store.list(Keyspace<Plan>(startingWith: "plan/go"), limit: 10)
    #expect(matches.map(\.key) == ["ld"])
  }

  @Test("Many keys are read and deleted at once")
  func many() async throws {
    try await addPlans()
    let found = try await store.get(["free", "silver", "gold"], from: plans)
    let seats = found.map { $0?.seats }  // [1, nil, 50]
    #expect(seats == [1, nil, 50])
    try await store.deleteAll(from: plans, before: "gold")
    try await store.deleteAll(from: plans)
    #expect(try await store.count(plans) == 0)
  }

  @Test("An old value decodes as a type with a new optional field")
  func newField() async throws {
    try await addPlans()
    struct Plan: Codable {
      var seats: Int
      var region: String?  // nil in the values that were stored before
    }
    let gold = try await store.get("gold", from: Keyspace<Plan>("plan/"))
    #expect(gold?.seats == 50)
    #expect(gold?.region == nil)
  }

  @Test("Bytes come back as they were put")
  func bytes() async throws {
    let key = Array("views/daily".utf8)
    try await store.putMetadata(key, value: [1, 2, 3])

    let entry = try await store.metadata(key)
    let page = try await store.metadata(prefix: Array("views/".utf8))

    try await store.deleteMetadata(key)
    #expect(entry?.value == [1, 2, 3])
    #expect(page.entries.map(\.key) == [key])
    #expect(try await store.metadata(key) == nil)
  }

  @Test("A value above 1 MiB throws the named error")
  func namedError() async throws {
    let reports = Keyspace<String>("report/")
    let report = String(repeating: "x", count: 1 << 20)
    var warnings: [String] = []
    func warn(_ text: String) { warnings.append(text) }
    do {
      try await store.put(report, at: "today", in: reports)
    } catch {
      guard case Refusals.overLimit = error else { throw error }
      warn("The report is too large, or the store is full: \(error)")
    }
    #expect(warnings.count == 1)
  }
}
