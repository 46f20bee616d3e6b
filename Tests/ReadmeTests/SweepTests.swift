import AionSimulation
import Synchronization
import TestSupport
import Testing

@Suite("Sweeps of an application's state machine")
struct SweepTests {
  @Test("A correct one passes")
  func passes() {
    let (report, smallest) = simulate(SumWorkload<Flawless>.self)
    #expect(report.hasPassed && report.runs == 20 && smallest == nil, "\(report)")
  }

  @Test("So does one that the program has configured")
  func configured() {
    Configured.salt.withLock { $0 = 7 }
    let report = SumWorkload<Configured>.sweep(seeds: [1]) { Scenario(seed: $0, isLite: true) }
    #expect(report.hasPassed, "\(report)")
  }

  @Test("A digest made with Hasher passes each world, and fails the sweep", .linux)
  func hashing() {
    #expect(World<SumWorkload<Hashing>>(Scenario(seed: 1, isLite: true)).run().hasPassed)
    let failures = simulate(SumWorkload<Hashing>.self).0.failures.compactMap(\.violation)
    #expect(failures.map(\.property) == [.determinism])
    #expect(
      failures.first?.detail.contains("another digest after command 1") == true, "\(failures)")
  }

  @Test("A failure that needs no fault shrinks to one member and one client without faults")
  func shrinks() throws {
    let smallest = try #require(simulate(SumWorkload<Overflowing>.self).1)
    #expect(smallest.replicas == 1 && smallest.clients == 1 && smallest.faults.occurring.isEmpty)
    #expect(World<SumWorkload<Overflowing>>(smallest).run().violation?.property == .stateInvariant)
  }
}
