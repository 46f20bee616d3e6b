import AionServer
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("aionctl tries a hold, and keeps a key", .serialized, .timeLimit(.minutes(5)))
final class ScopeToolTests {
  private let members: LoopbackMembers

  init() throws { members = try LoopbackMembers() }
  deinit { members.remove() }

  @Test(
    "A try names the holder, and has a status of its own", arguments: ["--no-wait", "--wait 100ms"])
  func tryingTaken(option: String) async throws {
    try await members.withServer { server in
      let rival = "AION_HOLD_KEY= AION_HOLD_INDEX= AION_HOLD_CLUSTER= $CTL hold job \(option)"
      let ended = try await server.aionctl(
        "hold job --ttl 1d --name anna", running: rival + " -- echo ran; echo $?")
      #expect(ended.output == "69\n")
      #expect(ended.errors.contains(#"is held by "anna""#))
      #expect(ended.errors.contains("waiting for") == (option != "--no-wait"))
    }
  }

  @Test("A try gets a hold that is free")
  func tryingFree() async throws {
    try await members.withServer { server in
      let ended = try await server.aionctl("hold job --ttl 1d --no-wait", running: "exit 7")
      #expect(ended.exitCode == 7)
      #expect(try await server.aionctl("hold job --no-wait --wait 1s", running: ":").exitCode == 64)
    }
  }
}
