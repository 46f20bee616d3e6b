import AionServer
import Foundation
import TestSupport
import Testing

@Suite("The fields of an index", .timeLimit(.minutes(5)))
struct IndexFieldTests {
  struct Event: Codable { var at: Date, rank: Int }

  private static let events = Keyspace<Event>("event/")
  private let events = Self.events
  private let byTime = Self.events.index(Field("at", \.at), Field("rank", \.rank))
  private let plane = InMemoryControlPlane()

  private func put(_ time: String, rank: Int, at key: String) async throws {
    let json = #"{"at":"\#(time)","rank":\#(rank)}"#
    try await plane.putMetadata(Array("event/\(key)".utf8), value: Array(json.utf8))
  }

  private func code(of call: () async throws -> Void) async -> String? {
    do { try await call() } catch { return (error as? ClusterError)?.sqlState ?? "\(error)" }
    return nil
  }

  @Test(
    "A bound covers exactly the rows that decode to its date",
    arguments: ["1969-12-31T23:59:59", "2001-01-01T00:00:00", "2027-01-10T12:00:00"])
  func otherWriters(second: String) async throws {
    var random = SplitMix64(seed: 1)
    try await plane.createIndex(byTime)
    let fractions =
      (0..<25).flatMap { _ -> [String] in
        let digits = "\(Int.random(in: 1_000_000_000..<2_000_000_000, using: &random))".dropFirst()
        return [3, 6, 9].map { "." + digits.prefix($0) } + [".\(digits.prefix(8))0"]
      } + ["", ".000000001", ".999999999"]
    for (key, fraction) in fractions.enumerated() {
      try await put("\(second)\(fraction)Z", rank: 0, at: "\(key)")
    }
    let dates = try await plane.list(byTime).map(\.value.at)
    for date in dates {
      #expect(try await plane.count(byTime.within(date)) == dates.count { $0 == date })
      #expect(try await plane.count(byTime, before: date) == dates.count { $0 < date })
      #expect(try await plane.count(byTime, from: date) == dates.count { $0 >= date })
    }
    #expect(
      try await plane.count(byTime, from: .distantPast, before: .distantFuture) == dates.count)
  }

  @Test("A later field is bounded within each text of the date")
  func laterField() async throws {
    try await plane.createIndex(byTime)
    for rank in 1...2 { try await put("2027-01-10T12:00:00.123Z", rank: rank, at: "js\(rank)") }
    try await put("2027-01-10T12:00:00.124Z", rank: 2, at: "later")
    let at = try #require(await plane.get("js1", from: events)).at
    for rank in 1...2 {
      try await plane.put(Event(at: at, rank: rank), at: "own\(rank)", in: events)
    }
    let rows = byTime.within(at)
    #expect(try await Set(plane.list(rows, from: 2).map(\.key)) == ["js2", "own2"])
    #expect(try await plane.count(rows.within(1)) == 2)
    #expect(try await plane.list(rows, from: 1, reversed: true, limit: 3).count == 3)
    try await plane.delete("own1", from: events)
    #expect(try await plane.atomically { try await $0.pick(from: rows, before: 2)?.key } == "js1")
  }

  @Test("A listing that would leave out values without a later field fails, unless it may")
  func laterOptional() async throws {
    struct Chore: Codable { var owner: String, due: Int? }
    let chores = Keyspace<Chore>("chore/")
    let index = chores.index(Field("owner", \.owner), Field("due", \.due))
    try await plane.createIndex(index)
    for (key, due) in [nil, 1].enumerated() {
      try await plane.put(Chore(owner: "anna", due: due), at: key, in: chores)
    }
    #expect(await code { _ = try await plane.list(index.within("anna")) } == "ZA003")
    #expect(await code { _ = try await plane.count(index) } == "ZA003")
    #expect(
      await code { _ = try await plane.atomically { try await $0.pick(from: index) } } == "ZA003")
    #expect(try await plane.count(index.within("anna"), from: 0) == 1)
    #expect(try await plane.count(index.skippingMissingFields().within("anna")) == 1)
  }

  @Test("A type that is stored as an object is rejected before the build")
  func wrappedUUID() async throws {
    struct ID: Codable, RawRepresentable { var rawValue: UUID }
    struct Order: Codable { var id: ID }
    let index = Keyspace<Order>("order/").index(Field("id", \.id))
    #expect(await code { try await plane.createIndex(index) } == "ZA003")
  }

  @Test("A field may be flattened, or only encoded")
  func unusualFields() async throws {
    struct Address: Codable { var city: String }
    struct Account: Codable {
      var mail: String
      var address: Address
      var lower: String { mail.lowercased() }

      enum CodingKeys: CodingKey { case mail }

      init(from decoder: any Decoder) throws {
        mail = try decoder.container(keyedBy: CodingKeys.self).decode(String.self, forKey: .mail)
        address = try Address(from: decoder)
      }

      func encode(to encoder: any Encoder) throws {
        try ["mail": mail, "lower": lower, "city": address.city].encode(to: encoder)
      }
    }
    let accounts = Keyspace<Account>("account/")
    try await plane.createIndex(
      accounts.index(Field("lower", \.lower), Field("city", \.address.city)))
    #expect(
      await code { try await plane.createIndex(accounts.index(Field("e", \.mail))) } == "ZA003")
  }

  @Test("A pattern tells which unique index has rejected a write")
  func whichDuplicate() async throws {
    let (first, both) = (
      events.uniqueIndex(Field("rank", \.rank)),
      events.uniqueIndex(Field("rank", \.rank), Field("at", \.at))
    )
    try await plane.createIndex(both)
    try await plane.put(Event(at: .distantPast, rank: 1), at: "a", in: events)
    let refusal = try await #require(throws: ClusterError.self) {
      try await plane.put(Event(at: .distantPast, rank: 1), at: "b", in: events)
    }
    #expect(Refusals.duplicate(in: both) ~= refusal)
    #expect(!(Refusals.duplicate(in: first) ~= refusal))
  }

  @Test("A read of another form of an index names the one that exists")
  func otherForm() async throws {
    try await plane.createIndex(byTime)
    let rows = try IndexDefinition(prefix: Array("event/".utf8), by: "at,rank")
    let refusal = await #expect(throws: ClusterError.self) { try await plane.countOfRows(in: rows) }
    #expect(refusal?.message.contains("but one by at:date,rank") == true)
  }

  @Test("A page follows the position of a row, and no other text")
  func positions() async throws {
    try await plane.createIndex(byTime)
    for rank in 1...3 { try await put("2027-01-10T12:00:00Z", rank: rank, at: "\(rank)") }
    let position = try await plane.list(byTime, afterPosition: nil, limit: 2).last?.position
    #expect(try await plane.list(byTime, afterPosition: position).map(\.key) == ["3"])
    #expect(
      try await plane.list(byTime, afterPosition: position, reversed: true).map(\.key) == ["1"])
    #expect(await code { _ = try await plane.list(byTime, afterPosition: "event/2") } == "ZA003")
  }
}
