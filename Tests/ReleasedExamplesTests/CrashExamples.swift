import AionCluster
import Testing

@Suite("The examples of crash tests and unit tests", .timeLimit(.minutes(5)))
struct CrashExamples {
  private let orders = Keyspace<String>("order/")
  private let invoices = Keyspace<Int>("invoice/")

  @Test("An order has its invoice, or neither exists")
  func orderAndInvoice() async throws {
    let (orders, invoices) = (Keyspace<String>("order/"), Keyspace<Int>("invoice/"))
    try await CrashTest().run { store in
      try await store.atomically { edit in
        try edit.put("two chairs", at: "4711", in: orders)
        try edit.put(120, at: "4711", in: invoices)
      }
    } check: { store, _ in
      let hasOrder = try await store.get("4711", from: orders) != nil
      let hasInvoice = try await store.get("4711", from: invoices) != nil
      try #require(hasOrder == hasInvoice)
    }
  }

  @Test("The recovery writes the invoice that a crash has left out")
  func recovery() async throws {
    try await CrashTest().run { store in
      try await store.put("two chairs", at: "4711", in: orders)
      try await store.put(120, at: "4711", in: invoices)
    } recover: { store in
      for id in try await store.keys(orders) { try await store.put(120, at: id, in: invoices) }
    } check: { store, _ in
      let ordered = try await store.keys(orders)
      let invoiced = try await store.keys(invoices)
      try #require(ordered == invoiced)
    }
  }

  @Test("A key that was put can be read")
  func inMemory() async throws {
    let store = InMemoryControlPlane()
    try await store.put(Plan(seats: 50), at: "gold", in: plans)
    #expect(try await store.get("gold", from: plans)?.seats == 50)
  }
}
