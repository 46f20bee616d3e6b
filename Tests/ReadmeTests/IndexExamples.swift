import AionCluster
import Foundation
import Testing

struct Person: Codable { var name: String, city: String, age: Int, email: String? }

let people = Keyspace<Person>("person/").keyed(by: Int.self)
let byCity = people.index(Field("city", \.city), Field("age", \.age))

@Suite("The examples of indexes and migrations", .timeLimit(.minutes(5)))
struct IndexExamples {
  @Test("People are found by city and age, and can move")
  func reading() async throws {
    let store = InMemoryControlPlane()
    for (id, (city, age)) in [("Oslo", 40), ("Oslo", 9), ("Oslo", 18), ("Bergen", 30)].enumerated()
    {
      try await store.put(Person(name: "", city: city, age: age, email: nil), at: id, in: people)
    }
    try await store.createIndex(byCity)

    let adults = try await store.list(byCity.within("Oslo"), from: 18)
    let children = try await store.count(byCity.within("Oslo"), before: 18)
    #expect(adults.map(\.key) == [2, 0])
    #expect(children == 1)
    try await store.atomically { edit in
      for row in try await edit.list(byCity.within("Bergen")) {
        try await edit.update(row.key, in: people) { $0.city = "Oslo" }
      }
    }
    let page = try await store.list(byCity, limit: 100)
    let next = try await store.list(byCity, after: page.last, limit: 100)
    #expect(page.map(\.key) == [1, 2, 3, 0])
    #expect(next.isEmpty)
  }

  @Test("An address is registered once")
  func unique() async throws {
    let store = InMemoryControlPlane()
    let byEmail = people.uniqueIndex(Field("email", \.email))

    try await store.createIndex(byEmail)

    func register(_ person: Person, as id: Int) async throws -> Bool {
      do {
        try await store.put(person, at: id, in: people)
        return true
      } catch {
        guard case Refusals.duplicate(in: byEmail) = error else { throw error }
        return false
      }
    }
    for (id, email) in ["a@example.com", nil, nil, "a@example.com"].enumerated() {
      let person = Person(name: "", city: "", age: 0, email: email)
      #expect(try await register(person, as: id) == (id < 3))
    }
  }

  @Test("A migration that is interrupted and started again changes each value")
  func migration() async throws {
    @Sendable func migrate(on store: any CommandProposer) async throws -> [[String]] {
      struct OldContact: Codable { var phone: String }
      struct Contact: Codable { var phones: [String] }
      let contacts = Keyspace<Contact>("contact/")

      try await store.updateAll(contacts, from: OldContact.self, progressAt: "migration/phones") {
        _, old in Contact(phones: [old.phone])
      }
      return try await store.list(contacts, limit: .max).map(\.value.phones)
    }
    try await CrashTest(faults: .all).run(
      preparing: { try await $0.put(["phone": "1"], at: "a", in: Keyspace("contact/")) },
      { _ = try await migrate(on: $0) },
      check: { store, _ in try #require(await migrate(on: store) == [["1"]]) })
  }

  @Test("An update begins with its default")
  func update() async throws {
    struct Account: Codable { var balance: Int }
    let (store, accounts) = (InMemoryControlPlane(), Keyspace<Account>("account/"))
    for _ in 0..<2 {
      try await store.update("anna", in: accounts, default: Account(balance: 0)) {
        $0.balance += 10
      }
    }
    #expect(try await store.get("anna", from: accounts)?.balance == 20)
  }
}
