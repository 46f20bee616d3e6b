import AionCluster
import AionLog
import Testing

@Suite("The log does not fill its disk", .timeLimit(.minutes(10)))
struct SmallDiskTests {
  private let disk = InMemoryDisk()
  /// 256 KiB that do not compress.
  private let value: [UInt8]

  init() {
    var random = SplitMix64(seed: 1)
    value = (0..<32_768).flatMap { _ in withUnsafeBytes(of: random.next()) { Array($0) } }
  }

  private func write(mebibytes: Int, to plane: DurableControlPlane) async throws {
    for number in 0..<4 * mebibytes {
      try await plane.putMetadata([UInt8(number % 2)], value: value + [UInt8(number % 256)])
    }
  }

  private func expectReopens(_ plane: DurableControlPlane) async throws {
    await plane.close()
    disk.crash()
    let again = try await DurableControlPlane.open(on: disk)
    await again.close()
    #expect(again.snapshot().digest == plane.snapshot().digest)
  }

  @Test("A small catalog lives on a disk that is smaller than a segment")
  func small() async throws {
    disk.faults.capacity = .mebibytes(14)
    let plane = try await DurableControlPlane.open(on: disk)
    try await write(mebibytes: 30, to: plane)
    #expect(disk.paths.count { $0.hasPrefix("/snapshots") } >= 2, "the fallback is kept")
    try await expectReopens(plane)
  }

  @Test("There is a way out when another program has filled the disk", arguments: [false, true])
  func filled(isAsked: Bool) async throws {
    var configuration = DurableConfiguration()
    configuration.spareLimit = .zero
    disk.faults.capacity = .mebibytes(1_024)
    let first = try await DurableControlPlane.open(on: disk, configuration: configuration)
    try await write(mebibytes: 6, to: first)
    await first.close()
    // A simulated disk has no timer, so the reserve is made at an opening.
    let plane = try await DurableControlPlane.open(on: disk, configuration: configuration)
    disk.faults.capacity = .mebibytes(1_024) - (try #require(disk.freeSpace))
    if isAsked {
      try await plane.compact()
    } else {
      await #expect(throws: ClusterError.self) { try await write(mebibytes: 1, to: plane) }
      try await waitUntil { plane.status().snapshotIndex > .zero }
    }
    try await write(mebibytes: 10, to: plane)
    try await expectReopens(plane)
    #expect(await plane.events().contains { $0.fields["deleted"] == "the reserve" })
  }
}
