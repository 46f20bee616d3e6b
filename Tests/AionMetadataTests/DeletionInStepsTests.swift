import AionServer
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("The deletion of many indexed keys", .serialized, .timeLimit(.minutes(5)))
struct DeletionInStepsTests {
  struct Event: Codable { var rank: Int, text = "" }

  private let events = Keyspace<Event>("event/").keyed(by: Int.self)

  private func fill(_ plane: some CommandProposer, with count: Int, text: String = "") async throws
  {
    try await plane.createIndex(events.index(Field("rank", \.rank)))
    try await plane.atomically { edit in
      for key in 0..<count { try edit.put(Event(rank: key, text: text), at: key, in: events) }
    }
  }

  @Test("One batch is rejected with the advice, and steps delete exactly the range")
  func manyKeys() async throws {
    let plane = InMemoryControlPlane()
    try await fill(plane, with: 10_003)
    let refusal = await #expect(throws: ClusterError.self) {
      try await plane.deleteAll(from: events, before: 10_001)
    }
    #expect(refusal?.message.hasSuffix("use deleteAll with inSteps") == true)
    #expect(try await plane.count(events) == 10_003)
    #expect(try await plane.deleteAll(from: events, after: 0, before: 10_002, inSteps: true))
    #expect(try await plane.keys(events) == [0, 10_002])
    #expect(try await !plane.deleteAll(from: events, after: 0, before: 10_002, inSteps: true))
  }

  @Test("A step of long values ends after 1 MiB")
  func longValues() async throws {
    let plane = InMemoryControlPlane()
    try await fill(plane, with: 6, text: String(repeating: "x", count: 600_000))
    let before = plane.snapshot().applied
    try await plane.deleteAll(from: events, before: 6, inSteps: true)
    #expect(plane.snapshot().applied.rawValue - before.rawValue >= 3)
    #expect(try await plane.count(events) == 0)
  }

  @Test("aionctl deletes in steps, and names all their entries for the undo")
  func program() async throws {
    try await withScratchFolder { folder in
      try await withDurableControlPlane(at: folder + "/a") { try await fill($0, with: 2_001) }
      let words = ["metadata", "delete", "event/", "--prefix", "--in-steps", "--yes"]
      let ended = try await Program.run("aionctl", words + ["--directory", folder + "/a"])
      let range = try #require(ended.errors.firstMatch(of: /--from (\d+) --to (\d+)/), "\(ended)")
      #expect(ended.errors.contains("deleted 2001 keys"))
      #expect(Int(range.1).map { $0 + 1 } == Int(range.2))
    }
  }
}
