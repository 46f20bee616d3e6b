import AionCluster
import AionInspection
import AionLog
import Foundation
import Testing

@Suite("One fault of a lone directory costs no write, or is known", .timeLimit(.minutes(10)))
struct SingleFaultTests {
  enum Fault: CaseIterable { case zeros, junk, unreadable, missingFile }

  private static let small = DurableConfiguration(
    segmentSize: ByteCount(1_500), preallocation: ByteCount(1_500))

  private func write(to plane: DurableControlPlane, compactions: Int = 0) async throws {
    for number in 0..<26 {
      try await plane.upsertRole(ClusterRoleDescriptor(name: "role-\(number)"))
      if [25, 12].prefix(compactions).contains(number) { try await plane.compact() }
    }
    await plane.close()
  }

  private func inject(_ fault: Fault, at sector: Range<Int>, of path: String, on disk: InMemoryDisk)
  {
    var bytes = disk.contents(of: path) ?? []
    var random = SplitMix64(seed: UInt64(sector.lowerBound))
    switch fault {
    case .zeros, .junk:
      for place in sector {
        bytes[place] = fault == .zeros ? 0 : UInt8(truncatingIfNeeded: random.next())
      }
      disk.setContents(of: path, to: bytes)
    case .unreadable:
      disk.faults.badSectors[path] = ByteCount(sector.lowerBound)..<ByteCount(sector.upperBound)
    case .missingFile: disk.removeFile(at: path)
    }
  }

  @Test("After a close, any sector or file may be lost", arguments: Fault.allCases, 0...2)
  func everySector(fault: Fault, compactions: Int) async throws {
    let disk = InMemoryDisk()
    disk.mark = 1
    let plane = try await DurableControlPlane.open(on: disk, configuration: Self.small)
    try await write(to: plane, compactions: compactions)
    for path in disk.paths {
      let size = try #require(disk.contents(of: path)).count
      for start in stride(from: 0, to: fault == .missingFile ? 1 : size, by: 512) {
        let copy = disk.copy()
        inject(fault, at: start..<min(size, start + 512), of: path, on: copy)
        // The second opening finds what the first one has left.
        for _ in 0..<2 {
          await #expect(throws: Never.self, "\(path), byte \(start)") {
            let again = try await DurableControlPlane.open(on: copy, configuration: Self.small)
            await again.close()
            try #require(again.snapshot().digest == plane.snapshot().digest)
            try #require(again.snapshot().applied > plane.snapshot().applied)
          }
        }
      }
    }
  }

  @Test("So may a whole folder, for a repair and for an opening", arguments: ["log", "snapshots"])
  func lostFolder(name: String) async throws {
    let folder = try DataFolder()
    // With its history, the log would not need the snapshots.
    var configuration = Self.small
    configuration.historySize = .zero
    let plane = try await folder.open(configuration)
    try await write(to: plane, compactions: 2)
    try FileManager.default.removeItem(at: folder.url(name))
    let reader = try DirectoryReader(at: folder.path)
    #expect(try !reader.verify().isIntact)
    #expect(try reader.verify().opens)
    let repaired = try DataFolder()
    try reader.repair(into: repaired.path)
    for each in [repaired, folder] {
      let again = try await each.open()
      await again.close()
      #expect(again.snapshot().digest == plane.snapshot().digest)
      #expect(!again.recoveryReport.isCopy)
    }
  }

  @Test("The library repairs no directory that is in use, and none with a loss")
  func refusedRepair() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open(Self.small)
    let target = try DataFolder().path
    func refusal() -> String? {
      #expect(throws: ClusterError.self) {
        try DirectoryReader(at: folder.path).repair(into: target)
      }?.sqlState
    }
    #if os(Linux)
      #expect(refusal() == "55000")
    #endif
    try await write(to: plane)
    try FileManager.default.removeItem(at: folder.url("spare.snap"))
    try folder.flip("log/00000000000000000001.log", at: 500)
    #expect(refusal() == "XX001")
    #expect(!FileManager.default.fileExists(atPath: target))
  }

  @Test(
    "After writes on a full disk, the old spare snapshot is not enough", arguments: [false, true])
  func oldSpare(isClosed: Bool) async throws {
    let disk = InMemoryDisk()
    disk.mark = 1
    await (try DurableControlPlane.open(on: disk)).close()
    disk.faults.capacity = .zero
    let plane = try await DurableControlPlane.open(on: disk)
    try await plane.upsertRole(ClusterRoleDescriptor(name: "ada"))
    if !isClosed { disk.faults.operationsBeforeCrash = 0 }
    await plane.close()
    disk.crash()
    for path in disk.paths where path.hasSuffix(".log") { disk.removeFile(at: path) }
    await #expect(throws: NodeFault.self) { try await DurableControlPlane.open(on: disk) }
  }

  @Test("A running control plane lets `reach` follow its log")
  func following() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open()
    let files = try PosixLogDirectory(path: folder.path, creating: false)
    try await plane.upsertRole(ClusterRoleDescriptor(name: "ada"))
    try await waitUntil { try LogReach.read(from: files)?.last == plane.snapshot().applied }
    #expect(try DirectoryReader(at: folder.path).verify().isIntact)
    await plane.close()
  }
}
