import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("File systems that lack something", .linux, .timeLimit(.minutes(5)))
struct FileSystemTests {
  private func lacking(_ feature: String) throws -> [String: String] {
    let library = try #require(ProgramPath.find("libHostileSystem.so"))
    return ["LD_PRELOAD": library, "AION_HOSTILE_LACKS": feature]
  }

  @Test("Without locks a member neither starts nor is prepared", arguments: [[], ["bootstrap"]])
  func noLocks(command: [String]) async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let options = ["--data", members.folder + "/a", "--listen", "127.0.0.1:0", "--http", ""]
    let ended = try await Ended("aiond", command + options, environment: lacking("locks"))
    #expect(ended.status == 74)
    #expect(ended.errors.contains("offers no locks"), "\(ended)")
    #expect(!FileManager.default.fileExists(atPath: members.folder + "/a/identity"))
  }

  @Test("If that is allowed, it warns while it runs, and its log does not pass for abandoned")
  func allowedWithoutLocks() async throws {
    let system = try lacking("locks")
    let settings = system.merging(["AIOND_ALLOW_MISSING_LOCKS": "true"]) { $1 }
    try await ClusterRig.run(founders: 1, settings: settings) { rig in
      try await rig.client().putMetadata([1], value: [2])
      let status = try await Ended("aionctl", ["status", "--strict"] + rig.clientOptions)
      #expect(status.status == 3)
      #expect("\(status)".contains("offers no locks"), "\(status)")
      for command in ["info", "verify"] {
        let ended = try await Ended(
          "aionlog", [command, rig.directory(of: 1)], environment: system)
        #expect(ended.output.contains("cannot be seen from here"), "\(ended)")
        #expect(!ended.output.contains("not closed"))
      }
    }
  }

  @Test("Without syncs of folders, the opening and the inspector refuse alike, and name the cause")
  func noFolderSyncs() async throws {
    let system = try lacking("folder syncs")
    try await ClusterRig.run(founders: 1) { rig in
      try await rig.client().putMetadata([1], value: [2])
      try rig.stop(1)
      let data = try rig.directory(of: 1)
      for directory in [data, data + "-new"] {
        let cause = "cannot sync \(directory): its file system cannot sync folders"
        let options = [
          "--data", directory, "--name", "n1", "--listen", "127.0.0.1:0", "--http", "",
        ]
        let opening = try await Ended("aiond", options, environment: system)
        #expect(opening.status == 74)
        #expect(opening.errors.contains(cause), "\(opening)")
        for command in ["info", "verify"] {
          let ended = try await Ended("aionlog", [command, directory], environment: system)
          #expect(ended.status == 2)
          #expect("\(ended)".contains(cause), "\(ended)")
        }
      }
      #expect(try await Ended("aionlog", ["state", data], environment: system).status == 0)
      #expect(try await Ended("aionlog", ["verify", data]).status == 0)
    }
  }

  @Test("A backup syncs its folder, and is saved with a warning where that is not offered")
  func backup() async throws {
    try await ClusterRig.run(founders: 1) { rig in
      try await rig.client().putMetadata([1], value: [2])
      let file = try rig.directory(of: 1) + ".backup"
      let saved = try await Ended(
        "aionctl", ["snapshot", "save", file] + rig.clientOptions,
        environment: lacking("folder syncs"))
      #expect(saved.status == 0)
      #expect(saved.errors.contains("cannot sync folders"), "\(saved)")
      #expect(try CatalogBackup(path: file).snapshot.metadata([1])?.value == [2])
    }
  }

  @Test(
    "On full disks a lone member serves reads, and a group says to read locally", arguments: [1, 2])
  func fullDisks(members: Int) async throws {
    try await ClusterRig.run(founders: members, hostility: .system) { rig in
      try await rig.aionctl("metadata put plan gold")
      for number in rig.numbers { try rig.setDisk(of: number, to: .full(after: 0)) }
      func aionctl(_ words: String...) async throws -> Ended {
        try await Ended("aionctl", ["metadata"] + words + ["--timeout", "2"] + rig.clientOptions)
      }
      try await keepLooking(for: "the refusal") {
        try await aionctl("put", "a", "b").errors.contains("no space left")
      }
      guard members > 1 else {
        return #expect(try await rig.aionctl("metadata get plan") == "gold")
      }
      try await keepLooking(for: "the advice") {
        try await aionctl("get", "plan").errors.contains("--local")
      }
      #expect(try await rig.aionctl("metadata get plan --local").hasPrefix("gold"))
    }
  }

  @Test("Scheduled backups work in a folder that cannot be synced")
  func scheduledBackups() async throws {
    try await Machine.run { machine in
      let system = try lacking("folder syncs").merging(["AION_HOSTILE_DIRECTORY": machine.backups])
      { $1 }
      let options = ["--http", "", "--backup-interval", "1s"]
      let member = try StartedProgram("aiond", machine.settings + options, environment: system)
      try await keepLooking(for: "two backups") { try machine.backupFiles().count >= 2 }
      member.signal(SIGTERM)
      let log = try await member.end().errors
      #expect(log.contains("saved a backup"))
      #expect(!log.contains("cannot sync"))
    }
  }

  @Test(
    "A node does not start, and names the cause",
    arguments: [("locks", "offers no locks"), ("folder syncs", "cannot sync folders")])
  func node(feature: String, cause: String) async throws {
    try await ClusterRig.run(founders: 1) { rig in
      _ = try await rig.leader()
      let options = ["--name", "x", "--directory", rig.folder, "--server", "\(rig.addresses[0])"]
      let ended = try await Ended(
        "sharded-store", ["node"] + options, environment: lacking(feature))
      #expect(ended.status != 0)
      #expect(ended.errors.contains(cause), "\(ended)")
    }
  }
}
