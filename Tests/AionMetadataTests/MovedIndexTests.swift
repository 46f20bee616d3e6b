import AionInspection
import AionServer
import Foundation
import TestSupport
import Testing

@Suite("What an export carries to another store", .timeLimit(.minutes(5)))
struct MovedIndexTests {
  struct User: Codable { var mail: String }

  private static let users = Keyspace<User>("user/")
  private let byMail = Self.users.uniqueIndex(Field("mail", \.mail))
  private let source = InMemoryControlPlane()
  private let target = InMemoryControlPlane()

  init() async throws {
    try await source.createIndex(byMail)
    try await source.put(User(mail: "a"), at: "eu/anna", in: Self.users, ttl: .seconds(3_600))
    _ = try await source.next(NumberSequence("id"))
  }

  private func plan(under prefix: String = "") async throws -> KeyImport {
    var bytes: [UInt8] = []
    try await KeyExport(
      under: MetadataKey(database: .cluster, bytes: Array(prefix.utf8)), on: source
    )
    .write { bytes += $0 }
    var file: ExportFile?
    try await withScratchFolder { folder in
      try Data(bytes).write(to: URL(filePath: folder + "/export"))
      file = try ExportFile(at: folder + "/export")
    }
    return try await KeyImport(#require(file), into: .cluster, on: target)
  }

  @Test("It carries each kind of record about keys, or names it as left out")
  func kinds() async throws {
    let others: Set = [
      "role", "database", "disk", "host", "kept", "attributes", "node", "policy", "attachment",
      "purge", "shard", "leadership", "table", "txn", "txnStart", "timeline", "session",
      "sessionReply",
    ]
    try await plan().write(to: target)
    for records in ClusterSnapshot.recordKinds where !others.contains(records.kind.name) {
      let name = records.kind.name
      #expect(
        records.count(in: target.snapshot()) > 0 || KeyExport.leftOut.contains { $0.key == name },
        "let an export carry \(name), or add it to KeyExport.leftOut")
    }
  }

  @Test("A unique index still rejects a duplicate", arguments: ["", "user/", "user/eu/"])
  func unique(prefix: String) async throws {
    try await plan(under: prefix).write(to: target)
    let refusal = await #expect(throws: ClusterError.self) {
      try await target.put(User(mail: "a"), at: "ben", in: Self.users)
    }
    #expect(refusal?.sqlState == Refusals.duplicate.sqlState)
    #expect(try await plan(under: prefix).remarks == [])
  }

  @Test("An export of other keys has no index")
  func otherPrefix() async throws {
    try await plan(under: "order/").write(to: target)
    #expect(target.snapshot().indexRecords.isEmpty)
  }

  @Test("Over keys that the store has, it prints the command")
  func prefixInUse() async throws {
    try await target.put(User(mail: "b"), at: "ben", in: Self.users)
    let plan = try await plan()
    try await plan.write(to: target)
    #expect(plan.remarks.contains { $0.hasSuffix("index create user/ --by=mail --unique") })
    #expect(target.snapshot().indexRecords.isEmpty)
  }

  @Test("If keys and rows do not fit together, nothing is written")
  func tooLarge() async throws {
    try await target.setMetadataRoom(ByteCount(200))
    await #expect(throws: ClusterError.self) { try await plan().write(to: target) }
    #expect(target.snapshot().metadataLength == .zero)
  }
}
