import AionCluster
import AionRPC
import AionServer
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("The manual's commands for members, followed twice", .serialized, .timeLimit(.minutes(10)))
struct MemberRunbookTests {
  private static let unshare = ["--map-root-user", "--mount"]
  /// Whether the data directory is a mount point. Not every system lets a test make one.
  private static let places: [Bool] =
    (try? Program.run("unshare", unshare + ["true"]))?.exitCode == 0 ? [false, true] : [false]

  /// Runs the page's block of commands, without systemd.
  private func follow(
    _ page: String, on machine: Machine, isMounted: Bool, replacing: [String: String]
  ) async throws {
    let text = try Checkout.text(of: "Docs/Operating/\(page)")
    var script = String(
      try #require(text.firstMatch(of: /sudo systemctl stop aiond\n([^`]+)sudo systemctl start/)).1)
    let own = [
      "sudo -u aiond aiond": try #require(Program.find("aiond")),
      "--config /etc/aiond/aiond.json": machine.settings.joined(separator: " "),
    ]
    for (old, new) in Array(replacing) + own { script.replace(old, with: new) }
    try #require(!script.contains("sudo"), "every step runs as the user aiond")
    let mounting = "mount --bind \(machine.data) \(machine.data)\n"
    let ended =
      isMounted
      ? try await Ended("unshare", Self.unshare + ["sh", "-ec", mounting + script])
      : try await Ended("sh", ["-ec", script])
    try #require(ended.status == 0, "\(ended)")
  }

  @Test(
    "Two replacements and two disaster recoveries on one machine keep all keys", arguments: places)
  func twice(isMounted: Bool) async throws {
    try await Machine.run { own in
      let other = try Machine("b", among: own.members)
      var group = [try await other.start()]
      group.append(try await own.members.join("a", at: own.address, group))
      var keys: [String] = []
      func write() async throws {
        keys.append("key \(keys.count)")
        try await group[0].client.within(.hour).putMetadata(
          Array(keys[keys.count - 1].utf8), value: [1])
        for server in group {
          try await keepLooking(for: "all keys on a voter") {
            server.member.snapshot().metadata(prefix: []).entries.map(\.key)
              == keys.map { Array($0.utf8) }
              && server.member.status().membership.learners.isEmpty
          }
        }
      }
      for _ in 1...2 {
        try await write()
        try await group.removeLast().leave(group: group[0].client)
        try await follow(
          "Members.md", on: own, isMounted: isMounted,
          replacing: [" join ": " join \(other.address) "])
        group.append(try await own.start(savesBackups: true))
      }
      for _ in 1...2 {
        try await write()
        await own.members.close(group)
        try await follow(
          "Backup.md", on: own, isMounted: isMounted, replacing: ["/mnt/b": other.data])
        #expect(try own.keys() == keys)
        group = [try await own.start(savesBackups: true)]
        try await follow(
          "Backup.md", on: other, isMounted: isMounted,
          replacing: [" restore ": " join ", "/mnt/b": "\(own.address)"])
        group.append(try await other.start())
      }
      try await write()
      await own.members.close(group)
      #expect(own.setAside.count == 4)
    }
  }
}
