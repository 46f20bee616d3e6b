import AionCatalog
import AionModel
import TestSupport
import Testing

@Suite("The leader's schedule of expiries")
struct ExpiryScheduleTests {
  @Test(
    "Under elections, outages and jumping clocks no key goes early, and in the end all have gone",
    arguments: 0..<TestRun.count(full: 300, quick: 6 as UInt64))
  func neverEarly(seed: UInt64) {
    var world = ExpiryWorld(seed: seed)
    for _ in 0..<1_500 {
      world.injectFaults()
      world.step(writes: true)
    }
    world.endFaults()
    for step in 0..<100 {
      if step % 20 == 0 { world.jumpAllClocks() }
      world.step(writes: true)
    }
    // About 75 s. The wrong clock may have put a deadline 30 s late, beside a TTL of 6 s.
    for _ in 0..<500 { world.step(writes: false) }
    let context: Comment = "seed \(seed): \(TestRun.command())"
    #expect(world.violation == nil, context)
    #expect(world.state.snapshot.expiries.isEmpty, context)
    #expect(world.expired > 30, context)
  }

  @Test("With one of three voters unheard, the later clock sets a deadline and the earlier judges")
  func unheardVoter() {
    func time(_ seconds: Int) -> WallTime { WallTime(sinceEpoch: .seconds(seconds)) }
    var clocks = VoterClocks()
    clocks.note(time(100), of: 1, at: .zero)
    #expect(clocks.earliest(of: [1, 2, 3], at: .zero) == nil)
    clocks.note(time(900), of: 2, at: .zero)
    #expect(clocks.earliest(of: [1, 2, 3], at: .seconds(1)) == time(101))
    #expect(clocks.latest(of: [1, 2, 3], at: .seconds(1)) == time(901))
    clocks.note(time(103), of: 3, at: .seconds(1))
    #expect(clocks.earliest(of: [1, 2, 3], at: .seconds(1)) == time(103))
    #expect(clocks.latest(of: [1, 2, 3], at: .seconds(1)) == time(103))
  }

  @Test("An overdue key of a kept database is due at its undrop, and only once")
  func keptDatabase() throws {
    var machine = try Machine.shop(with: .raiseFeatureLevel(to: 7))
    try machine.apply(.putExpiring([1], value: [], in: 2, expiry: .at(.epoch)), .dropHidingKeys(2))
    var schedule = ExpirySchedule(termStart: 4)
    func due() -> [Command] {
      schedule.takeDue(in: machine.snapshot, at: .zero, reached: .present, limit: 9)
    }
    #expect(due() == [])
    try machine.apply(.undrop(.database(2)))
    #expect(due() == [.expireMetadata([1], in: 2, since: 3)])
    #expect(due() == [])
  }
}
