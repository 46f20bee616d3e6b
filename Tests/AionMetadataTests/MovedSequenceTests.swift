import AionInspection
import AionServer
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("Ids do not repeat when keys move to another store", .serialized, .timeLimit(.minutes(5)))
final class MovedSequenceTests {
  private let members: LoopbackMembers
  private let ids = NumberSequence("invoice")

  init() throws { members = try LoopbackMembers() }
  deinit { members.remove() }

  @Test("An export has the sequences, and an import raises them, once")
  func exportAndImport() async throws {
    let old = members.folder + "/old"
    try await withDurableControlPlane(at: old) { [ids] plane in
      for _ in 0..<40 { try await plane.put(1, at: plane.next(ids), in: Self.invoices) }
    }
    let file = try await Program.run("aionctl", ["metadata", "export", "--directory", old]).output
    #expect(file.hasPrefix(#"{"sequence":"invoice","next":97}"# + "\n"))
    #expect(try await Program.run("aionlog", ["export", old]).output == file)
    try await members.withServer { [ids] server in
      for says in [true, false] {
        let told = try await server.aionctl("metadata import -", input: file)
        #expect(told.errors.contains("restart the running programs") == says, "\(told)")
      }
      #expect(try await server.metadata("export") == file)
      #expect(try await server.client.next(ids) == 97)
    }
  }

  @Test("An export of a restored store passes the ids that were drawn after its backup")
  func afterRestore() async throws {
    let backup = members.folder + "/backup"
    let lost = try await withDurableControlPlane(at: members.folder + "/old") { [ids] plane in
      _ = try await plane.next(ids)
      try await plane.backup(to: backup)
      for _ in 0..<40 { _ = try await plane.next(ids) }
      return try await plane.next(ids)
    }
    let restored = members.folder + "/restored"
    try await DurableControlPlane.restore(backup, into: restored)
    let export = try await Program.run("aionlog", ["export", restored]).output
    let next = try #require(export.firstMatch(of: /"next":(\d+)/).flatMap { Int($0.1) })
    #expect(next > lost)
  }

  @Test("The restore of one database raises them, also for the program that restores it")
  func database() async throws {
    let (source, target) = (InMemoryControlPlane(), InMemoryControlPlane())
    _ = try await source.createDatabase(CreateDatabaseRequest("shop"))
    for _ in 0..<50 { _ = try await source.next(ids) }
    #expect(try await target.next(ids) == 1)
    let backup = CatalogBackup(source.snapshot(), savedAt: nil, cluster: nil)
    #expect(try await target.restoreDatabase("shop", from: backup).raisedSequences == ["invoice"])
    #expect(try await target.next(ids) > 50)
  }

  @Test("A store that was never restored passes the numbers from before the other's restore")
  func restoredSource() throws {
    let key = MetadataKey(database: .cluster, bytes: [0x61])
    let (restored, copied) = (1_800_000_000 << 20, (1_800_000_000 - 1_735_689_600) << 20)
    func next(at index: Int) -> [Int] {
      let others = [SequenceRecord(key: key, next: restored + 33)]
      return SequenceRaise(to: others, from: [], at: LogIndex(UInt64(index))).raised.map(\.next)
    }
    #expect(next(at: 7) == [copied + 33])
    #expect(next(at: restored - 1) == [restored + 33])
  }

  @Test(
    "A wrong line of a sequence is refused",
    arguments: [
      #"{"sequence":"a"}"#, #"{"sequence":"a","next":-1}"#, #"{"sequence":"","next":1}"#,
      #"{"sequence":"a","next":1.5}"#, #"{"sequence":"a","next":1,"text":""}"#,
    ])
  func wrongLine(line: String) throws {
    let path = members.folder + "/lines"
    try line.write(toFile: path, atomically: false, encoding: .utf8)
    #expect(throws: ExportFile.Fault.self) { try ExportFile(at: path) }
  }

  @Test("An export of an earlier release is imported", arguments: [("0.8.0", 6), ("0.9.0", 8)])
  func released(by release: String, keys: Int) async throws {
    let file = try ExportFile(at: Checkout.file("fixtures/releases/\(release)/export").path)
    let plane = InMemoryControlPlane()
    try await KeyImport(file, into: .cluster, on: plane).write(to: plane)
    #expect(plane.snapshot().metadata(prefix: []).entries.count == keys)
  }

  private static let invoices = Keyspace<Int>("invoice/").keyed(by: Int.self)
}
