import AionCluster
import Foundation
import Testing

@Suite("A backup that comes through a pipe", .timeLimit(.minutes(5)))
struct PipedBackupTests {
  @Test("It has the state of its file")
  func read() async throws {
    let (folder, outside) = (try DataFolder(), try DataFolder())
    let plane = try await folder.open()
    try await plane.putMetadata([1], value: [2])
    try FileManager.default.createDirectory(atPath: outside.path, withIntermediateDirectories: true)
    let (file, pipe) = (outside.path + "/file.backup", outside.path + "/pipe")
    _ = try await plane.backup(to: file)
    await plane.close()
    try #require(mkfifo(pipe, 0o600) == 0)
    let bytes = try Data(contentsOf: URL(filePath: file))
    Thread.detachNewThread {
      let writer = FileHandle(forWritingAtPath: pipe)
      try? writer?.write(contentsOf: bytes)
      try? writer?.close()
    }
    let piped = try CatalogBackup(path: pipe)
    #expect(try piped.snapshot.digest == CatalogBackup(path: file).snapshot.digest)
    withExtendedLifetime(outside) {}
  }
}
