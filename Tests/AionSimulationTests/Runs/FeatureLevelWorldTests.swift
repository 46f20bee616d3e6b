import AionCatalog
import AionModel
import AionNode
import AionSimulation
import Synchronization
import TestSupport
import Testing

@Suite("Worlds that reach the newest feature level", .sweep)
struct FeatureLevelWorldTests {
  @Test("Their clients carry out every command")
  func commands() {
    var missing: [String] {
      let seen = NotingWorkload.carriedOut.withLock { $0 }
      return Command.kinds.map(\.name).filter { !seen.contains($0) }
    }
    for seed in 1...200 as ClosedRange<UInt64> where !missing.isEmpty {
      var scenario = Scenario(seed: seed, isLite: true)
      (scenario.replicas, scenario.duration, scenario.upkeep) = (3, .seconds(40), true)
      scenario.faults = FaultPlan()
      scenario.faults[.crash] = .rare
      #expect(World<NotingWorkload>(scenario).run().violation == nil, "seed \(seed)")
    }
    #expect(missing == [])
  }
}

/// The catalog's workload, which also notes the kinds of commands that were not refused.
private struct NotingWorkload: Workload {
  typealias Machine = ClusterState

  static var name: String { "noting" }
  static let carriedOut = Mutex<Set<String>>([])
  private var base: CatalogWorkload

  init(seed: UInt64) { base = CatalogWorkload(seed: seed) }

  mutating func note(
    _ batch: CommandBatch, at index: LogIndex, _ result: Result<Applied, ClusterError>
  ) -> Complaint? {
    if case .success = result {
      Self.carriedOut.withLock { $0.formUnion(batch.commands.map(\.kind)) }
    }
    return base.note(batch, at: index, result)
  }

  mutating func next(
    for client: ClientID, at now: WallTime, _ generator: inout SplitMix64
  ) -> Request<CommandBatch, CatalogQuery> {
    base.next(for: client, at: now, &generator)
  }

  func answer(_ query: CatalogQuery, from view: ClusterSnapshot) -> CatalogAnswer {
    base.answer(query, from: view)
  }

  mutating func note(
    _ operation: AionSimulation.Operation<CommandBatch, CatalogQuery>,
    _ ending: Ending<Applied, CatalogAnswer>
  ) -> Complaint? {
    base.note(operation, ending)
  }

  func raising(to level: FeatureLevel) -> Submission<CommandBatch>? { base.raising(to: level) }

  func complaint(about view: ClusterSnapshot) -> String? { base.complaint(about: view) }

  mutating func finalComplaint(about view: ClusterSnapshot) -> Complaint? {
    base.finalComplaint(about: view)
  }
}
