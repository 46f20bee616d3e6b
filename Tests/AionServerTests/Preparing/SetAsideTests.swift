import AionCluster
import AionRPC
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("The commands set old data aside", .serialized, .timeLimit(.minutes(10)))
struct SetAsideTests {
  private var files: FileManager { .default }

  @Test("All files of the member move, and no others")
  func whichFiles() async throws {
    try await Machine.run { machine in
      try await machine.write("old", savesBackup: true)
      for name in ["log.txt", "mine.backup"] {
        try Data().write(to: URL(filePath: "\(machine.data)/\(name)"))
      }
      let folder = try #require(
        try TargetDirectory(machine.data, request: SetAside()).vacate(at: .epoch))
      #expect(
        try files.contentsOfDirectory(atPath: machine.data).sorted()
          == ["LOCK", "log.txt", "mine.backup", "set-aside-1970-01-01T000000Z"])
      #expect(try machine.keys(in: folder) == ["old"])
      try await machine.write("new")
      _ = try TargetDirectory(machine.data, request: SetAside()).vacate(at: .epoch)
      #expect(try machine.setAside.map { try machine.keys(in: $0) } == [["old"], ["new"]])
    }
  }

  @Test("Nothing moves under a running member, for a bad source, or for a join that fails")
  func checksFirst() async throws {
    try await Machine.run { machine in
      try await machine.write("old")
      let server = try await machine.start()
      #expect(try await machine.aiond("bootstrap", "--set-aside", ending: 74).contains("in use"))
      await server.close()
      try await machine.aiond("restore", "--set-aside", machine.data + "-none", ending: 78)
      let silent = "\(try machine.members.addresses()[0])"
      try await machine.aiond("join", "--set-aside", silent, "--join-patience", "1s", ending: 75)
      try files.moveItem(atPath: machine.data + "/log", toPath: machine.data + "-log")
      try files.createSymbolicLink(atPath: machine.data + "/log", withDestinationPath: "../a-log")
      #expect(try await machine.aiond("bootstrap", "--set-aside", ending: 74).contains("a link"))
      #expect(machine.setAside == [])
      #expect(try machine.keys() == ["old"])
    }
  }

  @Test("A request with a name is done once, also after its folder was deleted")
  func once() async throws {
    try await Machine.run { machine in
      try await machine.write("old")
      try await machine.aiond("bootstrap", "--set-aside-once", "first")
      try await machine.write("new")
      try files.removeItem(atPath: try #require(machine.setAside.first))
      try files.removeItem(atPath: machine.data + "/identity")
      for name in ["first", ""] {
        #expect(try await machine.aiond("join", "--set-aside-once", name).hasPrefix("kept"))
      }
      #expect(try machine.keys() == ["new"])
    }
  }

  @Test("A name is done by an empty directory, by any move, and by the manifest of 0.6.0")
  func doneOtherwise() async throws {
    try await Machine.run { machine in
      func isDone(_ name: String) throws -> Bool {
        try TargetDirectory(machine.data, request: SetAside(once: name)).isPrepared()
      }
      #expect(try !isDone("early"))
      try await machine.write("old")
      #expect(try isDone("early"))
      #expect(try !isDone("a"), "the directory is no sibling of itself")
      try machine.copy(machine.data, to: "\(machine.members.folder)/old")
      #expect(try isDone("old"))
      try files.removeItem(atPath: "\(machine.members.folder)/old")
      #expect(try isDone("old"))
      #expect(try !isDone("late"))
      try await machine.aiond("bootstrap", "--set-aside")
      #expect(try isDone("late"))
    }
  }

  @Test("A log without an identity is not cleared for the folder of a restore that has ended")
  func staleFolder() async throws {
    try await Machine.run { machine in
      try await machine.write("old", savesBackup: true)
      for name in ["identity", "identity.copy"] {
        try files.removeItem(atPath: "\(machine.data)/\(name)")
      }
      try files.createDirectory(
        atPath: machine.data + "/restoring", withIntermediateDirectories: false)
      let (log, backup) = (
        try files.contentsOfDirectory(atPath: machine.data + "/log"), try machine.backupFiles()[0]
      )
      await #expect(throws: ClusterError.self) {
        try await DurableControlPlane.restore(backup, into: machine.data)
      }
      try await machine.aiond("restore", "--set-aside", backup)
      #expect(
        try machine.setAside.map { try files.contentsOfDirectory(atPath: $0 + "/log") } == [log])
    }
  }

  @Test("A join that is killed at any step can be repeated, and adds one learner", .linux)
  func killedJoin() async throws {
    try await Machine.run { machine in
      try await machine.write("old")
      let other = try Machine("b", among: machine.members)
      let group = try await other.start()
      try await group.untilReady()
      try await group.member.putMetadata(Array("new".utf8), value: [1])
      let join = ["join", "--set-aside", "\(other.address)"]
      let seen = try await machine.killAtEachStep(join) { step in
        try await machine.aiond("join", "--set-aside", "\(other.address)")
        #expect(try machine.setAside.first.map(machine.keys) == ["old"], "step \(step)")
        #expect(try await group.client.status().members.count == 2, "step \(step)")
      }
      #expect(seen.isSuperset(of: [.member, .interruptedSettingAside]))
      let joined = try await machine.start()
      try await keepLooking(for: "the group's key") {
        joined.member.snapshot().metadata(Array("new".utf8)) != nil
      }
      await machine.members.close([joined, group])
    }
  }

  @Test("A machine that cannot run the member adds no learner")
  func noDeadLearner() async throws {
    try await Machine.run { first in
      let group = try await first.start()
      let second = try Machine("b", among: first.members)
      let squatter = try await first.members.start("c", at: second.address)
      try await second.aiond("join", "\(first.address)", ending: 69)
      await squatter.close()
      await #expect(throws: ServerFault.self) {
        try await first.members.start("b", at: second.address, .joining([first.address])) {
          $0.directory += "/no/parent"
        }
      }
      if geteuid() == 0 {
        try files.createDirectory(atPath: second.data, withIntermediateDirectories: false)
        try #require(chown(second.data, 1, 1) == 0)
        let said = try await second.aiond("join", "\(first.address)", ending: 74)
        #expect(said.contains("sudo -u daemon aiond"))
      }
      #expect(try await group.client.status().members.count == 1)
      await group.close()
    }
  }

  @Test("Nothing moves if the log is a bind mount", .linux)
  func bindMount() async throws {
    func unshared(_ script: String, _ words: [String] = []) async throws -> Ended {
      try await Ended("sh", ["-c", #"exec unshare -rm sh -ec "$@""#, "sh", script] + words)
    }
    // Not every system lets a test make a mount point.
    guard try await unshared("true").status == 0 else { return }
    try await Machine.run { machine in
      try await machine.write("old")
      let aiond = try #require(Program.find("aiond"))
      let ended = try await unshared(
        #"mount --bind "$0" "$0"; exec "$@""#,
        [machine.data + "/log", aiond, "bootstrap", "--set-aside"] + machine.settings)
      #expect(ended.status == 74)
      #expect((ended.output + ended.errors).contains("a mount point"), "\(ended)")
      #expect(try machine.keys() == ["old"])
    }
  }
}
