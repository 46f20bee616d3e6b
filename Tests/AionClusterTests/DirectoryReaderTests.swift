import AionInspection
import Foundation
import Testing

@Suite("The inspector as a library")
struct DirectoryReaderTests {
  private let folder: DataFolder
  private let plane: DurableControlPlane
  private let reader: DirectoryReader
  private let first: ClusterSnapshot

  /// The entries 2 and 4 create a database. The entry 3 is refused. No entry raises the level.
  init() async throws {
    folder = try DataFolder()
    var configuration = DurableConfiguration(segmentSize: ByteCount(300), preallocation: .zero)
    configuration.maximumFeatureLevel = .first
    configuration.historySize = .zero
    plane = try await folder.open(configuration)
    _ = try await plane.createDatabase(.init(name: "a", owner: "anna"))
    first = plane.snapshot()
    for name in ["a", "b"] { _ = try? await plane.createDatabase(.init(name: name, owner: "anna")) }
    reader = try DirectoryReader(at: folder.path)
  }

  @Test("It reads beside the running control plane, and changes nothing")
  func beside() async throws {
    let before = try folder.contents()
    #expect(try reader.verify().isIntact)
    #expect(try reader.state().digest == plane.snapshot().digest)
    #expect(try reader.state(atVersion: first.catalogVersion).digest == first.digest)
    var applied: [LogIndex: Bool] = [:]
    try reader.forEachEntry(from: 3) { applied[$0.index] = (try? $0.outcome.get()) != nil }
    #expect(applied == [3: false, 4: true])
    #expect(try folder.contents() == before)
    await plane.close()
  }

  @Test("It never passes a part of the log off as the whole")
  func lost() async throws {
    await plane.close()
    let newest = try #require(folder.contents().keys.filter { $0.hasSuffix(".log") }.max())
    let cut = try DirectoryReader(at: try folder.copy(without: [newest, "spare.snap"]).path)
    let error = #expect(throws: ClusterError.self) { try cut.state() }
    #expect(error?.sqlState == "XX001")
    #expect(throws: ClusterError.self) { try cut.forEachEntry { _ in } }
    let end = try #require(folder.contents()[newest]?.lastIndex { $0 != 0 })
    try folder.flip(newest, at: end - 20)
    #expect(throws: ClusterError.self) { try reader.forEachEntry { _ in } }
    let verification = try reader.verify()
    #expect(verification.findings.map { $0.hasPrefix(newest) } == [true])
    #expect(verification.opens)
    let again = try await folder.open()
    let written = try await again.propose(.upsertRole(ClusterRoleDescriptor(name: "later")))
    await again.close()
    var indexes: [LogIndex] = []
    try reader.forEachEntry { indexes.append($0.index) }
    #expect(indexes == [written.index.previous, written.index])
  }

  @Test("A state that is not there, and a path that is no data directory, are refused")
  func refused() async throws {
    for name in ["a", "b", "c"] {
      try await plane.upsertRole(ClusterRoleDescriptor(name: name))
      try await plane.compact()
    }
    await plane.close()
    for index: LogIndex in [2, 99] {
      let error = #expect(throws: ClusterError.self) { try reader.state(at: index) }
      #expect(error?.sqlState == "55000")
    }
    #expect(throws: ClusterError.self) { try reader.forEachEntry(from: 2) { _ in } }
    #expect(throws: ClusterError.self) { try DirectoryReader(at: folder.folder) }
  }
}
