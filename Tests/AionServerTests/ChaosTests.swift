import AionServer
import ClusterRig
import Foundation
import TestSupport
import Testing

@Suite("Groups that suffer under load", .linux, .serialized, .timeLimit(.minutes(5)))
struct ChaosTests {
  @Test(
    "64 clients, leader and followers killed, stopped and hung: nothing acknowledged is lost",
    .processGroup)
  func underLoad() async throws {
    let seed: UInt64 = 20_261_126
    try await ClusterRig.run(founders: 3) { rig in
      let chaos = Chaos(
        clients: 64, duration: .seconds(8), seed: seed, kinds: [.kill, .stop, .hang])
      let report = try await chaos.run(on: rig)
      #expect(
        report.trial.violation == nil,
        """
        repeat with tools/chaos --minutes 0.2 --seed \(seed) --faults kill,stop,hang
        \(report.trial.violation ?? "")
        """)
      #expect(report.faults.count > 0)
      #expect(report.trial.writes > 0)
      #expect(report.trial.unknown == 0, "unanswered: \(report.trial.complaints)")
    }
  }

  @Test(
    "1 → 3 → 5 → 3 processes while 16 clients write and read: nothing is lost, no read stale",
    .processGroup)
  func growth() async throws {
    let seed: UInt64 = 20_261_126
    try await ClusterRig.run(founders: 1) { rig in
      let report = try await Trial.check(on: rig, clients: 16, seed: seed) { recorder in
        #expect(try await voters(of: rig) == 1)
        try await recorder.wait(forWrites: 20)
        var injector = FaultInjector(at: rig, watching: recorder, seed: seed)
        #expect(try await injector.grow(to: 3) == "grew from 1 to 3")
        #expect(try await voters(of: rig) == 3)
        #expect(try await injector.inject(.growth) == "grew from 3 to 5, and back")
        #expect(try await voters(of: rig) == 3)
      }
      #expect(report.reads > 0)
    }
  }

  private func voters(of rig: ClusterRig) async throws -> Int {
    let leader = try await rig.leader()
    return try await rig.answeredStatus(of: leader).members.count { $0.isVoter }
  }

  @Test(
    "A process that founded its group alone and lost its directory rejoins by --join",
    .processGroup)
  func loneFounder() async throws {
    let seed: UInt64 = 20_261_126
    try await ClusterRig.run(founders: 1) { rig in
      try await Trial.check(on: rig, seed: seed) { recorder in
        var injector = FaultInjector(at: rig, watching: recorder, seed: seed)
        _ = try await injector.grow(to: 3)
        let text = try await injector.inject(.wipe, on: .leader)
        #expect(text.hasPrefix("wiped leader n1"))
      }
    }
  }

  @Test(
    "tools/chaos prints figures for machines, also of a group that grew before", .processGroup,
    arguments: [(founders: "2", faults: ["clock"]), ("1", ["growth", "clock"])])
  func figures(founders: String, faults: [String]) async throws {
    let ended = try await Ended(
      "chaos",
      [
        "--minutes", "0.001", "--seed", "1", "--nodes", "2", "--founders", founders, "--clients",
        "4", "--heartbeat", "50", "--faults", "clock", "--slow-syncs", "5", "--json",
      ])
    #expect(ended.status == 0, "\(ended.errors)")
    let figures = try JSONDecoder().decode(Figures.self, from: Data(ended.output.utf8))
    #expect(figures.seed == 1 && figures.lost == 0)
    #expect(figures.faults.map(\.kind) == faults)
    #expect(figures.acknowledgedWrites > 0 && figures.outages.longestMilliseconds > 0)
    #expect(figures.longestSyncMilliseconds > 0)
    #expect(figures.keyClients.count { $0.acknowledged > 0 } == 10)
  }

  @Test("tools/chaos checks the rows of the sharded store", .processGroup)
  func store() async throws {
    let ended = try await Ended(
      "chaos",
      ["--store", "--minutes", "0.05", "--seed", "1", "--clients", "2", "--faults", "kill,link"])
    #expect(ended.status == 0, "\(ended.output)\(ended.errors)")
    #expect(ended.output.contains(/store +[1-9][0-9]* writes acknowledged, 0 lost/))
    #expect(ended.output.contains(/fenced-writes +[1-9]/))
  }

  private struct Figures: Decodable {
    struct Fault: Decodable {
      var kind: String
    }
    struct Outages: Decodable {
      var longestMilliseconds: Double
    }
    struct KeyClient: Decodable {
      var acknowledged: Int
    }
    var seed: UInt64
    var keyClients: [KeyClient]
    var faults: [Fault]
    var outages: Outages
    var acknowledgedWrites: Int
    var lost: Int
    var longestSyncMilliseconds: Double
  }

  @Test("tools/chaos refuses faults that it does not know, or that a group is too small for")
  func refused() async throws {
    let unknown = try await Ended("chaos", ["--faults", "kill,flood"])
    #expect(unknown.status == 64)
    #expect(unknown.errors.contains("'flood' is none of kill, stop"))
    let lonely = try await Ended("chaos", ["--faults", "partition", "--nodes", "1"])
    #expect(lonely.status == 64)
    #expect(lonely.errors.contains("not with --nodes 1"))
    let crowded = try await Ended("chaos", ["--founders", "4"])
    #expect(crowded.status == 64)
    #expect(crowded.errors.contains("1 to --nodes, which is 3"))
  }
}
