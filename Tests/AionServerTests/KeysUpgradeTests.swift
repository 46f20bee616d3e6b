import AionCatalog
import AionModel
import AionRPC
import ClusterRig
import ServerSupport
import TestSupport
import Testing

@Suite(
  "Counters and expiry beside a client of the previous release", .timeLimit(.minutes(5)),
  .enabled(
    if: PreviousRelease.isAtHand, "AION_RELEASED names no program; run tools/test upgrade"))
struct KeysUpgradeTests {
  private let numbers = Keyspace<Int>("n/")

  /// That program reads the changes as a cache does, and fails where a cache would fetch the state.
  @Test("It reads them as plain puts and deletions, without a gap")
  func changes() async throws {
    try await ClusterRig.run(founders: 1) { rig in
      try await withRemoteControlPlane(rig.client) { plane in
        try await keepLooking(for: "the level") { try await plane.status().featureLevel == .newest }
        let start = try await plane.put(40, at: "sum", in: numbers)
        try await plane.add(2, to: "sum", in: numbers)
        _ = try? await plane.add(1, to: "sum", in: numbers, atMost: 42)
        _ = try await plane.next(NumberSequence("id"))
        try await plane.whileHolding("job", in: Keyspace("hold/"), ttl: .hour) { _ in }
        try await plane.put(1, at: "short", in: numbers, ttl: .milliseconds(1))
        try await keepLooking(for: "the expiry") { try await plane.count(numbers) == 1 }
        let listing = try await StartedProgram(
          PreviousRelease().aionctl,
          ["changes", "--from", "\(start)", "--json"] + rig.clientOptions
        ).end()
        #expect(listing.exitCode == 0, "\(listing)")
        #expect(listing.output.contains(#""value":"42""#))
        #expect(listing.output.contains(#""kind":"deleteMetadata","database":0,"key":"n/short""#))
      }
    }
  }
}
