import AionCluster
import AionServer
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("A restore looks for newer data", .serialized, .timeLimit(.minutes(20)))
struct NewestDataTests {
  private var files: FileManager { .default }

  @Test("It passes over no named backup unasked, and goes back only when it is told to")
  func goingBack() async throws {
    try await Machine.run { machine in
      try await machine.write("a", savesBackup: true)
      try await machine.write("b")
      let backup = try machine.backupFiles()[0]
      let refusal = try await machine.aiond("restore", "--set-aside", backup, ending: 78)
      #expect(refusal.contains("add --exactly"))
      #expect(machine.setAside == [])
      try await machine.aiond("restore", "--set-aside", backup, machine.data)
      #expect(try machine.keys() == ["a", "b"])
      let said = try await machine.aiond("restore", "--set-aside", "--exactly", backup)
      #expect(said.contains("may lack writes of \(machine.data)"))
      #expect(said.contains("\nkeys      1\n"))
      #expect(try machine.keys() == ["a"])
    }
  }

  @Test("What was set aside is named only if the disk has little room")
  func obstacle() async throws {
    try await Machine.run { machine in
      try await machine.write("a")
      #expect(SetAside.obstacle(in: machine.data, free: .zero) == nil)
      try await machine.aiond("restore", "--set-aside")
      let advice = try #require(SetAside.obstacle(in: machine.data, free: .kibibytes(4)))
      #expect(advice.hasSuffix(machine.setAside[0]))
      #expect(SetAside.obstacle(in: machine.data, free: .gibibytes(1)) == nil)
    }
  }

  @Test("A released command line keeps its result, and warns of a nested directory and a backup")
  func released() async throws {
    try await Machine.run { machine in
      let old = machine.data + ".old"
      try await machine.write("a")
      try machine.copy(machine.data, to: old)
      try await machine.write("b", savesBackup: true)
      try files.moveItem(atPath: machine.data, toPath: old + "/a")
      let said = try await machine.aiond("restore", old)
      #expect(said.contains("may lack writes of \(old)/a:"))
      #expect(said.contains("may lack writes of \(machine.backups)/"))
      #expect(try machine.keys() == ["a"])
      try files.removeItem(atPath: machine.data)
      try await machine.aiond("restore", old, machine.backupFiles()[0])
      #expect(try machine.keys() == ["a", "b"])
    }
  }

  @Test(
    "After a rollback or a second bootstrap it lists both, and refuses", arguments: [false, true])
  func differing(isRolledBack: Bool) async throws {
    try await Machine.run { machine in
      try await machine.write()
      try machine.copy(machine.data, to: machine.data + "-image")
      try await machine.write("precious", savesBackup: true)
      try files.removeItem(atPath: machine.data)
      if isRolledBack { try machine.copy(machine.data + "-image", to: machine.data) }
      try await machine.write("1", "2", "3", "4", "5", "6", "7", "8", savesBackup: true)
      let refusal = try await machine.aiond("restore", "--set-aside", ending: 78)
      #expect(refusal.contains("histories may differ"))
      #expect(machine.setAside == [])
      try files.removeItem(atPath: machine.data)
      let listing = try await machine.aiond("restore", machine.backups, ending: 78)
      let counts = listing.matches(of: /\n  .*: founding \w+, entry \d+ of .*, (\d) key/).map(\.1)
      #expect(counts == ["8", "1"], "\(listing)")
      let export = try await Ended("aionlog", ["export", machine.backups])
      #expect(export.errors.contains("is a folder of backups; name one of its files"))
    }
  }

  @Test("A corrupt backup and a folder that hangs are warnings")
  func sickFolder() async throws {
    try await Machine.run { machine in
      try await machine.write("a")
      let name = "\(machine.backups)/aion-2026-03-01T120000Z-00000000000000ff-"
      try Data("junk".utf8).write(to: URL(filePath: name + "9.backup"))
      try #require(mkfifo(name + "8.backup", 0o600) == 0)
      let said = try await machine.aiond("restore", "--set-aside")
      #expect(said.contains("9.backup: this is no backup"))
      #expect(said.contains("does not answer"))
      #expect(try machine.keys() == ["a"])
    }
  }

  @Test("Beside a corrupt directory it takes the backup, and says what may be missing")
  func corruptDirectory() async throws {
    try await Machine.run { machine in
      try await machine.write("a", savesBackup: true)
      try await machine.write("b")
      for name in ["identity", "identity.copy"] {
        try Data([1]).write(to: URL(filePath: "\(machine.data)/\(name)"))
      }
      let said = try await machine.aiond("restore", "--set-aside")
      #expect(said.contains("missing?  a corrupt directory"))
      #expect(said.contains("aionlog repair \(machine.setAside[0]) --into"), "\(said)")
      #expect(try machine.keys() == ["a"])
    }
  }

  @Test("Killed at any step, it leaves nothing that opens in part, and can be repeated", .linux)
  func killed() async throws {
    try await Machine.run { machine in
      try await machine.write("a")
      let seen = try await machine.killAtEachStep(["restore", "--set-aside", machine.data]) {
        step in
        if let plane = try? await DurableControlPlane.open(
          at: machine.data, configuration: .init(nodeID: "a"))
        {
          #expect(plane.snapshot().metadata([97]) != nil, "step \(step)")
          await plane.close()
        }
        try await machine.aiond("restore", "--set-aside", machine.data)
        #expect(try machine.keys() == ["a"], "step \(step)")
        #expect(try machine.setAside.first.map(machine.keys) == ["a"], "step \(step)")
      }
      #expect(seen == [.member, .interruptedSettingAside, .interruptedRestore])
    }
  }
}
