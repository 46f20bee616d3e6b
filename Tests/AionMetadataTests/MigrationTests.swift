import AionServer
import Testing

@Suite("A migration beside values of the new form", .timeLimit(.minutes(5)))
struct MigrationTests {
  struct Old: Codable {
    struct Address: Codable { var city: String }

    var name: String
    var addresses: [Address]?
  }

  struct New: Codable {
    struct Address: Codable { var city: String, zip: Int? }

    var name: String
    var seats: Int
    var plan: String?
    var addresses: [Address]?
  }

  private let plane = InMemoryControlPlane()

  /// - Returns: The stored JSON afterwards.
  private func migrate(_ json: String) async throws -> String {
    let key = Array("user/a".utf8)
    try await plane.putMetadata(key, value: Array(json.utf8))
    let users = Keyspace<New>("user/").dropping("fax")
    try await plane.updateAll(users, from: Old.self, progressAt: "progress") { _, old in
      New(name: old.name, seats: 1)
    }
    return String(decoding: try await plane.metadata(key)?.value ?? [], as: UTF8.self)
  }

  @Test(
    "An old value is changed, also with a field that neither type knows",
    arguments: [#"{"name":"a"}"#, #"{"name":"a","fax":1}"#, #"{"name":"a","plan":null}"#])
  func old(json: String) async throws {
    #expect(try await migrate(json) == #"{"name":"a","seats":1}"#)
  }

  @Test("A new value stays, although it decodes as the old type")
  func new() async throws {
    #expect(try await migrate(#"{"name":"a","seats":7}"#) == #"{"name":"a","seats":7}"#)
  }

  @Test(
    "A value with a new field that does not decode ends the migration",
    arguments: [#""seats":"7""#, #""plan":"gold""#, #""addresses":[{"city":"x","zip":1}]"#])
  func between(field: String) async {
    let refusal = await #expect(throws: ClusterError.self) {
      try await migrate(#"{"name":"a",\#(field)}"#)
    }
    #expect(refusal?.sqlState == Refusals.invalidValue.sqlState)
  }
}
