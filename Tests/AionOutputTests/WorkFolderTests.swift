import AionCluster
import AionOutput
import Foundation
import TestSupport
import Testing

@Suite("Folders that programs work in", .timeLimit(.minutes(5)))
struct WorkFolderTests {
  private let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path
  private let files = FileManager.default

  private func write(_ name: String) throws {
    try files.createDirectory(atPath: folder, withIntermediateDirectories: true)
    try Data("precious".utf8).write(to: URL(filePath: "\(folder)/\(name)"))
  }

  @Test("What an earlier run of the same program left goes; everything else stays, and is refused")
  func marked() throws {
    defer { try? files.removeItem(atPath: folder) }
    do {
      _ = try WorkFolder(at: folder, of: "tool")
      try write("leftover")
    }
    #expect(throws: WorkFolderFault.foreign(path: folder, program: "other")) {
      try WorkFolder(at: folder, of: "other")
    }
    #expect(files.fileExists(atPath: "\(folder)/leftover"))
    let again = try WorkFolder(at: folder, of: "tool")
    #expect(try files.contentsOfDirectory(atPath: folder) == [".made-by-tool"])
    #expect(throws: WorkFolderFault.inUse(path: folder)) { try WorkFolder(at: folder, of: "tool") }
    again.remove()
    #expect(!files.fileExists(atPath: folder))
  }

  @Test("A data directory that is open is not taken, whoever made it")
  func openDirectory() async throws {
    defer { try? files.removeItem(atPath: folder) }
    _ = try WorkFolder(at: folder, of: "tool")
    let plane = try await DurableControlPlane.open(at: folder)
    for isOwn in [false, true] {
      #expect(throws: WorkFolderFault.inUse(path: folder)) {
        try WorkFolder(at: folder, of: "tool", isOwn: isOwn)
      }
    }
    await plane.close()
    _ = try WorkFolder(at: folder, of: "tool")
  }

  @Test(
    "aionbench works beside what is in the folder that it is given, and removes its own",
    arguments: [
      ["commit", "--rounds", "1", "--milliseconds", "1", "--tasks", "1"],
      ["recover", "--rounds", "1", "--shards", "1", "--entries", "1"],
    ])
  func benchmarks(arguments: [String]) throws {
    defer { try? files.removeItem(atPath: folder) }
    try write("precious")
    let ended = try Program.run("aionbench", arguments + ["--directory", folder])
    #expect(ended.exitCode == 0, "\(ended.errors)")
    #expect(try files.contentsOfDirectory(atPath: folder) == ["precious"])
    try files.createDirectory(
      atPath: "\(folder)/\(arguments[0])/plane", withIntermediateDirectories: true)
    let refused = try Program.run("aionbench", arguments + ["--directory", folder])
    #expect(refused.exitCode == 1)
    #expect(refused.errors.contains("holds files that aionbench did not make"))
    #expect(files.fileExists(atPath: "\(folder)/\(arguments[0])/plane"))
  }

  @Test("quickstart takes no data directory that it did not make")
  func quickstart() async throws {
    defer { try? files.removeItem(atPath: folder) }
    let plane = try await DurableControlPlane.open(at: folder)
    _ = try await plane.createDatabase(CreateDatabaseRequest(name: "shop", owner: "anna"))
    await plane.close()
    let refused = try await Program.run("quickstart", ["--directory", folder])
    #expect(refused.exitCode == 1)
    #expect(refused.errors.contains("holds files that quickstart did not make"))
    let again = try await DurableControlPlane.open(at: folder)
    #expect(again.snapshot().database(named: "shop") != nil)
    await again.close()
  }
}

@Suite("Files that people name")
struct NamedFileTests {
  @Test("A file is replaced, also behind a link; a pipe and a device are written to")
  func kinds() throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: false)
    defer { try? FileManager.default.removeItem(at: folder) }
    let (file, link, pipe) = (
      folder.appending(path: "file").path, folder.appending(path: "link").path,
      folder.appending(path: "pipe").path
    )
    try NamedFile.write([1], to: file)
    try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: file)
    try NamedFile.write([2], to: link)
    #expect(try Data(contentsOf: URL(filePath: file)) == Data([2]))
    #expect(try FileManager.default.destinationOfSymbolicLink(atPath: link) == file)
    #expect(mkfifo(pipe, 0o600) == 0)
    // Opened for both, so that neither side waits for the other.
    let reader = try #require(FileHandle(forUpdatingAtPath: pipe))
    try NamedFile.write([3], to: pipe)
    #expect(try reader.read(upToCount: 1) == Data([3]))
  }
}
