import AionModel
import AionRPC
import ClusterRig
import Foundation
import TestSupport
import Testing

@Suite("A directory of release 0.2.0 with a long name of a member", .timeLimit(.minutes(5)))
struct LongNameTests {
  @Test(
    "Its own release could not read it, but it is restored, and opens",
    arguments: [70_000, 2_000_000])
  func longName(length: Int) async throws {
    let archive = Checkout.file("fixtures/releases/0.2.0/long-name-\(length).tar.gz").path
    try await ClusterRig.run(founders: 1) { rig in
      _ = try await rig.leader()
      try rig.stop(1)
      let directory = try rig.directory(of: 1)
      try FileManager.default.removeItem(atPath: directory)
      try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
      let unpacked = try await Ended("/usr/bin/env", ["tar", "-xzf", archive, "-C", directory])
      try #require(unpacked.status == 0, "\(unpacked)")
      try await ClusterRig.run(founders: 1, options: ["--restore", directory]) {
        let nodes = try await $0.client().nodes()
        #expect(nodes.count == 1)
      }
      try rig.start(1)
      _ = try await rig.leader()
      let group = rig.client()
      #expect(try await group.nodes().count == 1)
      #expect(try await group.manage(.remove(9)).members.count == 1)
    }
  }
}
