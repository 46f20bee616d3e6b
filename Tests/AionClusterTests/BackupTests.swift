import AionCluster
import Foundation
import Testing

@Suite("Backups of an embedded control plane")
struct BackupTests {
  private let folder: DataFolder
  private let plane: DurableControlPlane
  private let shop: DatabaseID
  private var file: String { folder.folder + "/backup" }

  init() async throws {
    folder = try DataFolder()
    plane = try await folder.open()
    shop = try await plane.createDatabase(.init(name: "shop", owner: "anna")).id
  }

  @Test("A state that is known to be rolled back is unconfirmed, and replaces no file")
  func rolledBack() async throws {
    try await plane.backup(to: file)
    _ = try await plane.propose(Command(.withhold(isBehindHosts: true)))
    await #expect(throws: ClusterError.self) { try await plane.backup(to: file) }
    #expect(try !CatalogBackup(path: file).isUnconfirmed)
    try await plane.backup(to: file + "2")
    #expect(try CatalogBackup(path: file + "2").isUnconfirmed)
    await plane.close()
  }

  @Test("Under writes, each has what was acknowledged before, and only its owner reads it")
  func underWrites() async throws {
    try await withThrowingDiscardingTaskGroup { tasks in
      for number in 0..<8 {
        tasks.addTask {
          try await plane.upsertRole(ClusterRoleDescriptor(name: "role-\(number)"))
          try await plane.backup(to: file + "\(number)")
          let saved = try CatalogBackup(path: file + "\(number)")
          #expect(saved.snapshot.role(named: "role-\(number)") != nil)
          try await plane.backup(to: file)
        }
      }
    }
    #expect(
      try FileManager.default.attributesOfItem(atPath: file)[.posixPermissions] as? Int == 0o600)
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder.folder).count == 10)
    #expect(try await DurableControlPlane.restore(file, into: folder.folder + "/new").doubts == [])
  }

  @Test("Every flipped bit and every cut is refused")
  func corrupt() async throws {
    try await plane.backup(to: file)
    let bytes = [UInt8](try Data(contentsOf: URL(fileURLWithPath: file)))
    for bit in 0..<bytes.count * 8 {
      var changed = bytes
      changed[bit / 8] ^= 1 << (bit % 8)
      #expect((try? CatalogBackup(decoding: changed)) == nil, "bit \(bit)")
    }
    for length in bytes.indices {
      #expect((try? CatalogBackup(decoding: Array(bytes[..<length]))) == nil, "\(length) bytes")
    }
  }

  @Test("A file without a checksum restores, and is reported")
  func unchecked() async throws {
    try Data(plane.snapshot().encoded()).write(to: URL(fileURLWithPath: file))
    let report = try await DurableControlPlane.restore(file, into: folder.folder + "/new")
    #expect(report.doubts == [CatalogBackup.uncheckedWords])
  }

  @Test(
    "A path that is no place for a backup is refused, and named",
    arguments: ["data/identity", "data/log/../spare.snap", "data/log/x", "data", "", "none/x"])
  func wrongPath(name: String) async throws {
    let before = try folder.contents()
    let path = folder.folder + "/" + name
    let error = await #expect(throws: ClusterError.self) { try await plane.backup(to: path) }
    #expect(error?.message.contains(path) == true)
    #expect(try folder.contents() == before)
  }

  @Test("A database keeps its id only in its own cluster")
  func ownID() async throws {
    try await plane.backup(to: file)
    let other = try await DataFolder().open()
    try #require(try await other.createDatabase(.init(name: "other", owner: "anna")).id == shop)
    for each in [plane, other] { _ = try await each.propose(.dropDatabase(shop)) }
    #expect(try await plane.restoreDatabase("shop", fromFile: file).database.id == shop)
    #expect(try await other.restoreDatabase("shop", fromFile: file).database.id != shop)
  }
}
