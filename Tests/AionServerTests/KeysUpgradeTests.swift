import AionModel
import AionPlane
import AionRPC
import AionServer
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
  @Test("It reads the changes of keys without a gap")
  func changes() async throws {
    try await ClusterRig.run(founders: 1) { rig in
      try await withRemoteControlPlane(rig.client) { plane in
        try await keepLooking(for: "the level") { try await plane.status().featureLevel == .newest }
        let start = try await plane.put(40, at: "sum", in: numbers)
        try await plane.add(2, to: "sum", in: numbers, ttl: .hour)
        try await plane.add(1, to: "sum", in: numbers, ttl: .hour)
        _ = try? await plane.add(1, to: "sum", in: numbers, atMost: 43, ttl: .hour)
        _ = try await plane.next(NumberSequence("id"))
        try await plane.whileHolding("job", in: Keyspace("hold/"), ttl: .hour) { _ in }
        try await plane.put(1, at: "short", in: numbers, ttl: .milliseconds(1))
        try await keepLooking(for: "the expiry") { try await plane.count(numbers) == 1 }
        let listing = try await StartedProgram(
          PreviousRelease().aionctl,
          ["changes", "--from", "\(start)", "--json"] + rig.clientOptions
        ).end()
        #expect(listing.exitCode == 0, "\(listing)")
        #expect(listing.output.contains(#""kind":"addToMetadata""#))
        #expect(listing.output.contains(#""kind":"expireMetadata","database":0,"key":"n/short""#))
      }
    }
  }

  @Test("Members of both releases answer reads of expiring keys, whichever of them leads")
  func mixedMembers() async throws {
    try await ClusterRig.run(founders: 3, program: PreviousRelease().program) { rig in
      try await withRemoteControlPlane(rig.client) { plane in
        try await keepLooking(for: "the level") { try await plane.status().featureLevel == 8 }
        try await plane.put(1, at: "long", in: numbers, ttl: .hour)
        try rig.stop(1)
        try rig.start(1, running: #require(ProgramPath.find("aiond")))
        for leader: ReplicaID in [2, 1] {
          try await rig.wait("everyone is ready") {
            $0.count == 3 && $0.values.allSatisfy(\.isReady)
          }
          try await keepLooking(for: "leader \(leader)") {
            _ = try? await plane.manage(.transferLeadership(to: leader))
            return try await plane.status().replica.replica == leader
          }
          try await plane.put(1, at: "short", in: numbers, ttl: .milliseconds(1))
          for address in rig.addresses {
            try await withRemoteControlPlane(.init(addresses: [address], name: "reader")) {
              reader in
              try await keepLooking(for: "the expiry") {
                try await reader.keys(numbers) == ["long"]
              }
            }
          }
        }
      }
    }
  }
}
