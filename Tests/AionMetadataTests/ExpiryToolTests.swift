import AionServer
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("Keys that expire, in aionctl and in the inspector", .serialized, .timeLimit(.minutes(5)))
final class ExpiryToolTests {
  private let members: LoopbackMembers

  init() throws { members = try LoopbackMembers() }
  deinit { members.remove() }

  @Test("A put with a TTL has a deadline, which JSON shows, until a plain put ends it")
  func deadline() async throws {
    try await members.withServer { server in
      try await server.metadata("put a 1 --ttl 1h")
      let expiry = try #require(server.member.snapshot().metadata([0x61])?.expiry)
      let deadline = try #require(expiry.deadline)
      #expect(expiry.ttl == .seconds(3_600))
      for line in ["get a", "list", "list --keys-only"] {
        let output = try await server.metadata(line + " --json")
        #expect(output.contains(#""expiry":{"deadline":"\#(deadline)","ttlMillis":3600000}"#))
      }
      try await server.metadata("put a 2")
      #expect(try await !server.metadata("get a --json").contains("expiry"))
      #expect(try await server.metadata("put a 1 --ttl 0", exiting: 64).contains("from 1 ms"))
    }
  }
}
