import AionModel
import AionServer
import ClusterRig
import TestSupport
import Testing

@Suite("Networks that part processes", .linux, .processGroup, .serialized, .timeLimit(.minutes(5)))
struct PartitionTests {
  @Test("A leader that is cut off lays down its office; it disturbs nobody when it is back")
  func leaderCutOff() async throws {
    try await ClusterRig.run(founders: 3, hostility: .network) { rig in
      try await Trial.check(on: rig) { recorder in
        let old = try await rig.leader()
        try rig.isolate(old)
        try await replaced(old, in: rig, recorder)
        try await healed(rig, recorder)
      }
    }
  }

  @Test("So does one over TLS")
  func leaderCutOffSecurely() async throws {
    try await ClusterRig.runSecurely(founders: 3, hostility: .network) {
      rig, _ in
      try await Trial.check(on: rig) { recorder in
        let old = try await rig.leader()
        try rig.isolate(old)
        try await replaced(old, in: rig, recorder)
        try await healed(rig, recorder)
      }
    }
  }

  @Test(
    "A leader is replaced that nobody hears, or that hears nobody",
    arguments: [LinkWays.outgoing, .incoming])
  func leaderOneWay(ways: LinkWays) async throws {
    try await ClusterRig.run(founders: 3, hostility: .network) { rig in
      try await Trial.check(on: rig) { recorder in
        let old = try await rig.leader()
        try rig.isolate(old, ways)
        try await replaced(old, in: rig, recorder)
        try await healed(rig, recorder)
      }
    }
  }

  @Test("A follower that is cut off, one way or both, keeps its term, and so deposes nobody")
  func followerCutOff() async throws {
    try await ClusterRig.run(founders: 3, hostility: .network) { rig in
      try await Trial.check(on: rig) { recorder in
        for ways in LinkWays.allCases {
          let leader = try await rig.leader()
          let follower = try #require(rig.numbers.first { $0 != leader })
          try rig.isolate(follower, ways)
          if ways == .outgoing {
            try await lags(follower, in: rig)
          } else {
            try await misses(leader, at: follower, in: rig)
          }
          try await healed(rig, recorder)
        }
      }
    }
  }

  @Test("So does one that reaches its leader only by way of a third member")
  func brokenLink() async throws {
    try await ClusterRig.run(founders: 3, hostility: .network) { rig in
      try await Trial.check(on: rig) { recorder in
        for rule in [LinkRule.hold, .reset] {
          let leader = try await rig.leader()
          let follower = try #require(rig.numbers.first { $0 != leader })
          try rig.set(rule, from: .node(leader), to: .node(follower))
          try rig.set(rule, from: .node(follower), to: .node(leader))
          try await misses(leader, at: follower, in: rig)
          try await healed(rig, recorder)
        }
      }
    }
  }

  /// Another one leads, the old one knows, and clients write.
  private func replaced(_ old: Int, in rig: ClusterRig, _ recorder: Recorder) async throws {
    _ = try await rig.leader(otherThan: old)
    try await rig.wait("n\(old) does not lead any more") { pages in
      pages[old].map { $0.role != "leader" } ?? false
    }
    try await recorder.wait(forWrites: 100)
  }

  private func lags(_ follower: Int, in rig: ClusterRig) async throws {
    try await rig.wait("n\(follower) lags") { pages in
      pages.values.flatMap(\.members).contains { $0.name == "n\(follower)" && $0.lag ?? 0 > 50 }
    }
  }

  /// The follower has lost its leader, and has kept its term: with a higher one it would depose the
  /// leader once it is back. Another one may be elected, if the machine is too busy for heartbeats.
  private func misses(_ leader: Int, at follower: Int, in rig: ClusterRig) async throws {
    let pages = try await rig.wait("n\(follower) does not follow n\(leader)") { pages in
      pages[follower].map { $0.leader != UInt64(leader) } ?? false
    }
    let term = try #require(pages[follower]).term
    try await rig.wait("a leader in term \(term) or later, where n\(follower) is") { pages in
      pages.contains { $0.value.role == "leader" && $0.value.term >= term }
    }
  }

  /// Everyone is one group again, and clients write.
  private func healed(_ rig: ClusterRig, _ recorder: Recorder) async throws {
    try rig.heal()
    try await rig.wait("all follow one leader") { pages in
      pages.count == 3 && pages.values.allSatisfy(\.isReady)
        && Set(pages.values.map(\.leader)).count == 1
        && pages.values.flatMap(\.members).allSatisfy { $0.lag ?? 0 < 50 }
    }
    try await recorder.wait(forWrites: 100)
  }
}
