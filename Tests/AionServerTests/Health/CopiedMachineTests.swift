import AionModel
import AionRPC
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import Testing

@Suite("A machine that was copied while the original runs", .serialized, .timeLimit(.minutes(5)))
struct CopiedMachineTests {
  @Test("One of the two is refused, and metrics and status of the others name both addresses")
  func copy() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let port = try FreePorts.take(1)[0]
    func configure(_ configuration: inout ServerConfiguration) {
      if configuration.name == "a" {
        configuration.pages = Address(host: "127.0.0.1", port: port)
      }
      // However long the machine takes, the first one has the time to say that it lives.
      configuration.limits.helloTime = .hour
    }
    var servers = try await members.found(configure)
    _ = try await servers.leader()
    let place = servers[2].address
    await servers[2].close()
    try FileManager.default.copyItem(
      atPath: "\(members.folder)/c", toPath: "\(members.folder)/copy")
    servers[2] = try await members.start("c", at: place) { configure(&$0) }
    _ = try await servers.leader()
    let copy = try await members.start("copy", at: try members.addresses()[0]) {
      configure(&$0)
      $0.name = "c"
    }
    // Which of them is there first is the network's affair.
    let orders = [(place, copy.address), (copy.address, place)]
    let metrics = orders.map { connected, refused in
      "_member_runs_twice{replica=\"3\",connected=\"\(connected)\",refused=\"\(refused)\"} 1"
    }
    try await keepLooking(for: "the metric of a member that runs twice") {
      let page = await PageFetch.get("/metrics", port: port)
      return metrics.contains { page?.text.contains($0) == true }
    }
    let status = try #require(await PageFetch.get("/status", port: port)).text
    #expect(
      orders.contains { status.contains("it runs twice, at \($0) and at \($1); stop one") })
    await copy.close()
    await members.close(servers)
  }
}
