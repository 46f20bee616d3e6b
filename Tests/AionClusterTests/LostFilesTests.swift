import AionCluster
import Foundation
import Testing

@Suite("Files that are deleted under an open control plane", .timeLimit(.minutes(5)))
struct LostFilesTests {
  private let folder: DataFolder
  private let plane: DurableControlPlane

  /// A snapshot, and several segments before and after it.
  init() async throws {
    folder = try DataFolder()
    plane = try await folder.open(.small)
    var random = SplitMix64(seed: 1)
    for key in 0..<40 as Range<UInt8> {
      try await plane.putMetadata(
        [key], value: (0..<3_000).map { _ in .random(in: 0...255, using: &random) })
      if key == 15 { try await plane.compact() }
    }
  }

  private func files(_ part: String) throws -> [String] {
    try FileManager.default.subpathsOfDirectory(atPath: folder.path).sorted()
      .filter { $0.contains(part) }.map { "\(folder.path)/\($0)" }
  }

  private func untilReported(_ words: String) async throws {
    try await waitUntil { plane.status().lostFiles?.contains(words) == true }
  }

  @Test(
    "They are written again, while it runs or at its close, and the directory opens whole",
    arguments: ["log", "newest", "middle", "snapshot", "all"], [false, true])
  func repaired(lost: String, isAtClose: Bool) async throws {
    let segments = try files(".log")
    let doomed =
      switch lost {
      case "log": segments
      case "newest": [segments[segments.count - 1]]
      case "middle": [segments[segments.count - 2]]
      case "snapshot": try files(".snap")
      default: try segments + [".snap", "identity", "group", "reach"].flatMap(files)
      }
    for file in doomed { unlink(file) }
    try await plane.putMetadata([100], value: [])
    if !isAtClose {
      try await untilReported("has written its state again")
      try await plane.putMetadata([101], value: [])
    }
    await plane.close()
    #expect(plane.status().lostFiles?.contains("has written its state again") == true)
    let reopened = try await folder.open(.small)
    #expect(reopened.snapshot().digest == plane.snapshot().digest)
    await reopened.close()
    #expect(reopened.status().lostFiles == nil)
  }

  @Test("A segment that is replaced by its own copy loses no later write")
  func replaced() async throws {
    let newest = URL(fileURLWithPath: try #require(files(".log").last))
    try Data(contentsOf: newest).write(to: newest, options: .atomic)
    try await plane.putMetadata([100], value: [])
    await plane.close()
    #expect(plane.status().lostFiles?.contains(newest.lastPathComponent) == true)
    let reopened = try await folder.copy(without: ["spare.snap"]).open(.small)
    await reopened.close()
    #expect(reopened.snapshot().digest == plane.snapshot().digest)
  }

  @Test("A directory that is replaced by its own copy stops the writes")
  func replacedDirectory() async throws {
    let copy = try folder.copy()
    try FileManager.default.moveItem(atPath: folder.path, toPath: folder.path + ".old")
    try FileManager.default.moveItem(atPath: copy.path, toPath: folder.path)
    await #expect(throws: ClusterError.self) { try await plane.untilFailed() }
    await plane.close()
    #expect(plane.status().lostFiles?.contains("for restore(_:into:)") == true)
  }

  @Test("The first write that fails names the rescued state, and advises no new opening")
  func firstFailure() async throws {
    let moved = "\(folder.folder)/moved"
    try FileManager.default.moveItem(atPath: folder.path, toPath: moved)
    try FileManager.default.removeItem(atPath: moved)
    var random = SplitMix64(seed: 2)
    let error = await #expect(throws: ClusterError.self) {
      while true {
        try await plane.putMetadata(
          [100], value: (0..<3_000).map { _ in .random(in: 0...255, using: &random) })
      }
    }
    #expect(error?.message.contains("rescued-") == true, "\(String(describing: error))")
    await plane.close()
  }

  @Test("Old segments that a snapshot covers may go")
  func history() async throws {
    unlink(try files(".log")[0])
    try await plane.compact()
    await plane.close()
    #expect(plane.status().lostFiles == nil)
  }

  @Test(
    "What cannot be repaired stops the writes, and leaves a backup",
    arguments: ["directory", "folder", "bytes"], [false, true])
  func rescued(lost: String, isAtClose: Bool) async throws {
    if lost == "bytes" {
      try #require(truncate(files(".log").last ?? "", 0) == 0)
    } else {
      // The folder goes first and in one step, so that no check sees a part of the deletion.
      let moved = "\(folder.folder)/moved"
      try FileManager.default.moveItem(
        atPath: folder.path + (lost == "folder" ? "/log" : ""), toPath: moved)
      if lost == "directory" {
        try FileManager.default.moveItem(atPath: moved + "/log", toPath: moved + "-log")
      }
    }
    if !isAtClose {
      try await untilReported("has stopped")
      let error = await #expect(throws: ClusterError.self) {
        try await plane.putMetadata([100], value: [])
      }
      #expect(error?.message.contains("rescued-") == true)
    }
    await plane.close()
    let file = try #require(plane.status().lostFiles?.firstMatch(of: /is in (\S+backup)/)?.1)
    #expect(try CatalogBackup(path: String(file)).snapshot.digest == plane.snapshot().digest)
  }
}
