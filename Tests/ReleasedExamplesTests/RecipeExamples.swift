import AionCluster
import Testing

let paid = Keyspace<Int>("paid/")
let receipts = Keyspace<Bool>("receipt/")

func chargeOnce(_ amount: Int, for order: String, on store: some CommandProposer) async throws {
  try await store.atomically { edit in
    guard try await edit.get(order, from: receipts) == nil else { return }
    try edit.put(true, at: order, in: receipts)
    try edit.add(amount, to: "total", in: paid)
  }
}

@Suite("The recipes", .timeLimit(.minutes(5)))
struct RecipeExamples {
  @Test("A charge that is repeated counts once")
  func idempotence() async throws {
    let store = InMemoryControlPlane()
    for order in ["1", "1", "2"] { try await chargeOnce(10, for: order, on: store) }
    #expect(try await store.get("total", from: paid) == 20)
  }

  @Test("Invoices are numbered without gaps")
  func gaplessNumbers() async throws {
    let store = InMemoryControlPlane()
    for expected in 1...3 {
      let lastNumbers = Keyspace<Int>("last-number/")
      let invoices = Keyspace<String>("invoice/").keyed(by: Int.self)

      let number = try await store.atomically { edit in
        let next = (try await edit.get("invoice", from: lastNumbers) ?? 0) + 1
        try edit.put(next, at: "invoice", in: lastNumbers)
        try edit.put("two chairs", at: next, in: invoices)
        return next
      }
      #expect(number == expected)
    }
  }

  @Test("A swap that expects an outdated index fails")
  func compareAndSwap() async throws {
    let store = InMemoryControlPlane()
    let key = Array("config/limits".utf8)
    // Succeeds only if the key does not exist yet.
    let index = try await store.putMetadata(key, value: [1], expecting: .zero)
    // Succeeds only if nobody has written the key since.
    try await store.putMetadata(key, value: [2], expecting: index)
    let refusal = try await #require(throws: ClusterError.self) {
      try await store.putMetadata(key, value: [3], expecting: index)
    }
    #expect(Refusals.changedSince ~= refusal)
    #expect(try await store.metadata(key)?.value == [2])
  }
}
