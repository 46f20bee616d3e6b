import AionModel
import AionPostgres
import AionRPC
import AionSQL
import Testing

@Suite("Which standbys are caught up")
struct PrimaryReportTests {
  private let position = LogSequenceNumber(rawValue: 10_000)

  private func standby(
    _ name: String, _ replayed: UInt64?, state: String = "streaming", stream: String? = nil
  ) -> PrimaryReport.Standby {
    PrimaryReport.Standby(
      name: name, stream: stream ?? name, state: state,
      replayed: replayed.map { LogSequenceNumber(rawValue: $0) })
  }

  private func report(
    _ standbys: PrimaryReport.Standby..., name: String = ""
  ) -> PrimaryReport {
    PrimaryReport(name: name, position: position, standbys: standbys)
  }

  @Test("Those that stream, show their data and lack no more than the limit")
  func rule() {
    let report = report(
      standby("all", 10_000), standby("ahead", 10_001), standby("just", 9_900),
      standby("behind", 9_899), standby("old", 10_000, state: "catchup"),
      standby("receivewal", nil), standby("not a node's name\0", 10_000))
    #expect(report.caughtUpNodes(within: 100) == ["all", "ahead", "just"])
    #expect(report.caughtUpNodes(within: .zero) == ["all", "ahead"])
    #expect(report.standbys.map { report.lag(of: $0) }[...3] == [0, 0, 100, 101])
  }

  @Test("One that is not heard is not caught up, whatever its primary still takes it for")
  func silence() {
    var gone = standby("node-b", 10_000)
    gone.silence = .seconds(20)
    #expect(report(gone).caughtUpNodes(within: 100) == ["node-b"])
    #expect(gone.shownState == "streaming")
    gone.silence = .seconds(21)
    #expect(report(gone).caughtUpNodes(within: 100).isEmpty)
    #expect(gone.shownState == "silent")
    gone.state = "catchup"
    #expect(gone.shownState == "catchup")
  }

  /// The corrected silence after each report, given the standby's reply and its uncorrected
  /// silence.
  private func silence(
    after reports: [(second: Int, reply: String?, clocks: Int)]
  ) -> [Duration] {
    var replies = StandbyReplies()
    let start = ContinuousClock.now
    return reports.map { second, reply, clocks in
      var standby = standby("node-b", 10_000)
      (standby.reported, standby.silence) = (reply, .seconds(clocks))
      var report = report(standby)
      replies.correct(&report, at: start + .seconds(second))
      return report.standbys[0].silence
    }
  }

  @Test("A standby is heard by its replies, also when its clock is wrong")
  func clocks() {
    let right = silence(after: [(0, "a", 5), (10, "b", 4), (20, "b", 14), (30, "b", 24)])
    #expect(right == [.seconds(5), .seconds(4), .seconds(14), .seconds(24)])
    let slow = silence(after: [(0, "a", 605), (10, "b", 604), (12, "b", 606), (20, "c", 603)])
    #expect(slow == [.seconds(605), .seconds(10), .seconds(12), .seconds(8)])
    let fast = silence(after: [(0, "a", -595), (10, "b", -596), (20, "b", -586), (40, "b", -566)])
    #expect(fast == [.zero, .zero, .seconds(10), .seconds(30)])
    let mute = silence(after: [(0, nil, 0), (30, nil, 0)])
    #expect(mute == [.zero, .zero], "it never replied, so nothing is known")
  }

  @Test("Of two that go by one name both must be")
  func twins() {
    let one = standby("node-b", 10_000, stream: "1")
    let late = report(one, standby("node-b", 1, stream: "2"))
    #expect(late.caughtUpNodes(within: 100).isEmpty)
    #expect(late.slowestStandbys(within: 100).map(\.stream) == ["2"], "shown once")
    let copy = report(standby("node-b", 10_000, state: "catchup", stream: "0"), one)
    #expect(copy.slowestStandbys(within: 100).map(\.stream) == ["0"])
    let both = report(one, standby("node-b", 9_950, stream: "2"))
    #expect(both.caughtUpNodes(within: 100) == ["node-b"])
  }

  @Test("Names of nodes count, and a primary that has one speaks for the shards that it leads")
  func nodes() {
    let nodes = ["node-a", "node-b", "node-c"].map { (id: NodeID) in
      NodeDescriptor(id: id, rpcEndpoint: "\(id):1")
    }
    let known = report(standby("node-b", 1), standby("walreceiver", 1)).of(nodes)
    #expect(known.standbys.map(\.name) == ["node-b"])
    let shard = { (leader: NodeID) in
      ShardDescriptor(
        key: ShardKey(database: 1, relation: 1, shard: 0),
        placements: [
          ShardPlacement(shard: 0, node: leader, role: .leader),
          ShardPlacement(shard: 0, node: "node-c", role: .learner),
        ])
    }
    let own = report(name: "node-a")
    #expect(own.concerns(shard("node-a"), on: nodes))
    #expect(!own.concerns(shard("node-b"), on: nodes))
    #expect(report(name: "15/main").concerns(shard("node-b"), on: nodes))
  }

  @Test("Streams are counted by what changed between two reports")
  func meters() {
    let meters = StandbyMeters()
    func counts() -> [UInt64] {
      [
        meters.sessionsStarted, meters.sessionsSucceeded, meters.sessionsFailed, meters.reconnects,
        meters.bytesReceived, meters.statusUpdates,
      ].map(\.value)
    }
    func stream(
      _ stream: String, _ state: String, _ written: UInt64?, _ reported: String?
    ) -> PrimaryReport.Standby {
      PrimaryReport.Standby(
        name: "node-b", stream: stream, state: state,
        written: written.map { LogSequenceNumber(rawValue: $0) }, replayed: nil,
        reported: reported)
    }
    meters.note([stream("1", "catchup", 100, "12:00")])
    #expect(counts() == [1, 0, 0, 0, 0, 1])
    meters.note([stream("1", "streaming", 250, "12:00")])
    meters.note([stream("1", "streaming", 250, "12:01")])
    #expect(counts() == [1, 1, 0, 0, 150, 2])
    meters.rest()
    meters.note([stream("1", "streaming", 9_000, "12:01")])
    #expect(counts() == [1, 1, 0, 0, 150, 2], "another member counted these bytes")
    meters.note([])
    #expect(counts()[2] == 0, "one that was up to date did not fail")
    meters.note([stream("2", "startup", nil, nil)])
    meters.note([])
    #expect(counts() == [2, 1, 1, 1, 150, 2])
  }
}
