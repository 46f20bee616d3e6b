import AionServer
import ClusterRig
import ServerSupport
import Synchronization
import TestSupport
import Testing

@Suite("Transfers between accounts keep their sum", .serialized, .timeLimit(.minutes(5)))
struct BankTests {
  private static let accounts = ["a", "b", "c", "d", "e"]
  /// The number of transfers of each teller.
  private static let receipts = Keyspace<Int>("receipts/")

  private static func transfer(
    by teller: Int, on plane: some CommandProposer, _ random: inout SplitMix64
  ) async throws {
    let pair = accounts.shuffled(using: &random)
    let amount = Int.random(in: 1...1_000, using: &random)
    try await plane.atomically(attempts: 10_000) { edit in
      try await edit.add(-amount, to: pair[0])
      try await edit.add(amount, to: pair[1])
      let count = try await edit.get("\(teller)", from: receipts) ?? 0
      try edit.put(count + 1, at: "\(teller)", in: receipts)
    }
  }

  private static func sum(_ entries: [(key: String, value: Int)]) -> Int {
    entries.reduce(0) { $0 + $1.value }
  }

  @Test("Wherever the power fails")
  func crashes() async throws {
    var counts: Set<Int> = []
    try await CrashTest().run { plane in
      try await withThrowingDiscardingTaskGroup { tasks in
        for teller in 0..<3 {
          tasks.addTask {
            var random = SplitMix64(seed: UInt64(teller))
            for _ in 0..<3 { try await Self.transfer(by: teller, on: plane, &random) }
          }
        }
      }
    } check: { plane, _ in
      try #require(Self.sum(plane.snapshot().list(numbers)) == 0)
      counts.insert(Self.sum(try plane.snapshot().list(Self.receipts)))
    }
    #expect(counts.contains(9))
    #expect(counts.count > 5)
  }

  private final class Tally: Sendable {
    let transfers = Atomic<Int>(0)
    let isOver = Atomic<Bool>(false)

    func wait(for more: Int) async throws {
      let goal = transfers.load(ordering: .relaxed) + more
      try await keepLooking(for: "\(more) transfers") { transfers.load(ordering: .relaxed) >= goal }
    }
  }

  @Test("While the leaders of a group are killed and frozen", .processGroup)
  func group() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let rig = try ClusterRig(
      program: #require(ProgramPath.find("aiond")), folder: members.folder + "/rig", founders: 3,
      heartbeat: .milliseconds(50), timeout: .hour)
    defer { rig.close() }
    try rig.startAll()
    var configuration = RemoteConfiguration(addresses: rig.addresses, name: "bank")
    configuration.timeout = .hour
    let planes = (0..<4).map { _ in RemoteControlPlane(configuration) }
    try await keepLooking(for: "level 5") { try await planes[0].status().featureLevel == .newest }
    let cache = try await CachedControlPlane.start(planes[3])
    async let observed = planes[0].observe(numbers).reduce(into: Set<Int>()) {
      $0.insert(Self.sum($1))
    }
    let tally = Tally()
    try await withThrowingDiscardingTaskGroup { tasks in
      for (teller, plane) in (planes + [planes[0], cache] as [any CommandProposer]).enumerated() {
        tasks.addTask { try await Self.work(as: teller, on: plane, tally) }
      }
      for round in 0..<6 {
        try await tally.wait(for: 100)
        let leader = try await rig.leader()
        if round % 2 == 0 { try rig.kill(leader) } else { try rig.pause(leader) }
        try await tally.wait(for: 100)
        if round % 2 == 0 { try rig.start(leader) } else { try rig.resume(leader) }
      }
      try await tally.wait(for: 100)
      tally.isOver.store(true, ordering: .relaxed)
    }
    for plane in planes { await plane.close() }
    #expect(try await observed == [0])
  }

  /// Each acknowledged transfer has taken effect once, and each audit sees one state.
  private static func work(
    as teller: Int, on plane: any CommandProposer, _ tally: Tally
  ) async throws {
    var random = SplitMix64(seed: UInt64(teller))
    var made = 0
    while !tally.isOver.load(ordering: .relaxed) {
      try await transfer(by: teller, on: plane, &random)
      made += 1
      tally.transfers.add(1, ordering: .relaxed)
      try await plane.atomically(attempts: 10_000) { edit in
        var sum = 0
        for account in accounts { sum += try await edit.number(account) }
        let counted = try await edit.get("\(teller)", from: receipts)
        try #require(sum == 0, "\(TestRun.command())")
        try #require(counted == made, "\(TestRun.command())")
      }
    }
  }
}
