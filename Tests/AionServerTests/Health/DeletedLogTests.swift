import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("A group whose logs are deleted", .timeLimit(.minutes(5)))
struct DeletedLogTests {
  @Test("It shows the problem, and has every write after all members are killed", .processGroup)
  func deleted() async throws {
    try await ClusterRig.run(founders: 3) { rig in
      let plane = rig.client()
      try await plane.upsertNode(NodeDescriptor(id: "before", rpcEndpoint: "n:1"))
      for number in rig.numbers {
        let log = try rig.directory(of: number) + "/log/"
        for name in try FileManager.default.contentsOfDirectory(atPath: log) { unlink(log + name) }
      }
      try await plane.upsertNode(NodeDescriptor(id: "meanwhile", rpcEndpoint: "n:1"))
      for number in rig.numbers {
        try await keepLooking(for: "the problem of member \(number)") {
          try await rig.answeredMetric("aion_problem{problem=\"files_deleted\"}", of: number) == 1
        }
      }
      let status = try await Ended("aionctl", ["status", "--check"] + rig.clientOptions)
      #expect(status.status != 0 && status.output.contains("were deleted"), "\(status.output)")
      try await plane.upsertNode(NodeDescriptor(id: "after", rpcEndpoint: "n:1"))
      for number in rig.numbers { try rig.kill(number) }
      try rig.startAll()
      #expect(try await plane.nodes().count == 3)
    }
  }
}
