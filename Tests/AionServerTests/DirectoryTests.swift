import AionServer
import ClusterRig
import Foundation
import NIOCore
import NIOPosix
import ServerSupport
import TestSupport
import Testing

@Suite("Data directories and their surroundings", .serialized, .timeLimit(.minutes(5)))
struct DirectoryTests {
  @Test(
    "An address that is taken is refused with its option, and no directory is begun",
    arguments: ["--listen", "--http"])
  func takenAddress(option: String) async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let other = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .bind(host: "127.0.0.1", port: 0).get()
    let address = "127.0.0.1:\(try #require(other.localAddress?.port))"
    let ended = try await Ended(
      "aiond",
      [
        "--data", folder, "--listen", option == "--listen" ? address : "127.0.0.1:0", "--http",
        option == "--http" ? address : "",
      ])
    try await other.close()
    #expect(ended.status == 69)
    let reason = "cannot listen at \(address): address already in use. Choose another address with "
    #expect(ended.errors.contains(reason + option), "\(ended.errors)")
    #expect(!FileManager.default.fileExists(atPath: folder))
  }

  @Test(
    "A member whose directory was put back recovers; the second time it ends with 76", .processGroup
  )
  func restoredTwice() async throws {
    try await ClusterRig.run(founders: 3) { rig in
      let leader = try await rig.leader()
      let victim = try #require(rig.numbers.first { $0 != leader })
      func untilReady() async throws {
        try await rig.wait("n\(victim) is ready") { $0[victim]?.isReady == true }
      }
      try await untilReady()
      try rig.stop(victim)
      let (directory, copy) = (try rig.directory(of: victim), "\(rig.folder)/copy")
      try FileManager.default.copyItem(atPath: directory, toPath: copy)
      func restore() throws {
        try rig.wipe(victim)
        try FileManager.default.copyItem(atPath: copy, toPath: directory)
        try rig.start(victim)
      }
      try restore()
      try await untilReady()
      try rig.stop(victim)
      try restore()
      try await keepLooking(for: "the end of n\(victim)") { !rig.running.contains(victim) }
      let log = try rig.log(of: victim)
      #expect(try rig.exitStatus(of: victim) == 76, "\(log)")
      #expect(log.contains("another data directory"))
    }
  }

  @Test(
    "Below a folder that cannot be read, a directory is begun and opened again",
    .enabled(if: try isKeptOut(), "root reads every folder here; setpriv cannot keep it from that"))
  func unreadableParent() async throws {
    let program = try Self.restrictedProgram()
    defer { try? FileManager.default.removeItem(atPath: program) }
    try await ClusterRig.run(founders: 1, program: program) { rig in
      _ = try await rig.leader()
      let parent = URL(filePath: try rig.directory(of: 1)).deletingLastPathComponent().path
      try rig.stop(1)
      try rig.wipe(1)
      #expect(chmod(parent, 0o300) == 0)
      defer { _ = chmod(parent, 0o700) }
      for _ in 0..<2 {
        try rig.start(1)
        _ = try await rig.leader()
        let status = try rig.stop(1)
        #expect(status == 0)
      }
    }
  }

  @Test(
    "Where it may not make its directory, it names the command that does",
    .enabled(if: try isKeptOut(), "root writes to every folder here"))
  func unwritableParent() async throws {
    let program = try Self.restrictedProgram()
    defer { try? FileManager.default.removeItem(atPath: program) }
    try await ClusterRig.run(founders: 1, program: program) { rig in
      _ = try await rig.leader()
      let directory = try rig.directory(of: 1)
      let parent = URL(filePath: directory).deletingLastPathComponent().path
      try rig.stop(1)
      try rig.wipe(1)
      #expect(chmod(parent, 0o500) == 0)
      defer { _ = chmod(parent, 0o700) }
      try rig.start(1)
      try await keepLooking(for: "the end of n1") { rig.running.isEmpty }
      let log = try rig.log(of: 1)
      #expect(log.contains("install -d -m 700 -o \(geteuid()) '\(directory)'"), "\(log)")
    }
  }

  @Test("The log says whether a data directory was begun or opened")
  func beginning() async throws {
    try await ClusterRig.run(founders: 1) { rig in
      let (begun, opened) = ("began a new data directory", "opened the data directory")
      func log() async throws -> String {
        _ = try await rig.leader()
        // It is written before the process ends.
        try rig.stop(1)
        return try rig.log(of: 1)
      }
      let first = try await log()
      #expect(first.contains(begun) && !first.contains(opened), "\(first)")
      try rig.start(1)
      let both = try await log()
      #expect(both.contains(opened), "\(both)")
    }
  }

  /// `aiond`, kept from what root may do beyond others.
  private static func restrictedProgram() throws -> String {
    let aiond = try #require(ProgramPath.find("aiond"))
    return try ClusterRig.script("exec \(restriction) '\(aiond)' \"$@\"")
  }

  /// Keeps a program that root starts from reading folders without the permission for that.
  private static let restriction =
    geteuid() == 0 ? "setpriv --bounding-set -dac_override,-dac_read_search" : ""

  private static func isKeptOut() throws -> Bool {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path
    try FileManager.default.createDirectory(
      atPath: folder, withIntermediateDirectories: false, attributes: [.posixPermissions: 0o300])
    defer { rmdir(folder) }
    let line = "\(restriction) true && ! \(restriction) ls '\(folder)'"
    return try Program.run("/bin/sh", ["-c", line]).exitCode == 0
  }
}
