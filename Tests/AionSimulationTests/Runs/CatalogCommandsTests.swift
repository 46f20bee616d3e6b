import AionCatalog
import AionModel
import AionSimulation
import Testing

/// Applies the workload's writes to one state, without a group, so it is quick enough for every run
/// of the tests. `FeatureLevelWorldTests` looks for the same commands in the log of a group.
///
/// The list of commands comes from `Command.decoders`. The test fails for a command that is never
/// proposed, is always rejected, or never changes the state. Only `allocateReadSnapshot` stores
/// nothing.
@Suite("The commands of the catalog's workload")
struct CatalogCommandsTests {
  /// The kinds of commands that were proposed, not refused, and in a batch that changed the state.
  private struct Tally {
    var proposed: Set<String> = []
    var succeeded: Set<String> = []
    var effective: Set<String> = []

    /// The workload has too few keys for a build of more than one step.
    private static func beginBuild(in state: inout ClusterState) {
      let index = IndexDefinition(prefix: [4, 4], fields: [.init(name: [0x62], isOptional: true)])
      let count = state.snapshot.metadata([4, 4, 9] + "0".utf8) == nil ? 2_001 : 0
      let keys = (0..<count).map {
        Command.putMetadata([4, 4, 9] + "\($0)".utf8, value: Array(#"{"a":"\#($0)"}"#.utf8))
      }
      let batch = CommandBatch([.dropIndex(index)] + keys + [.buildIndex(index)])
      _ = state.apply(batch, at: state.snapshot.applied.next)
    }

    mutating func run(seed: UInt64) {
      var commands = CatalogCommands(seed: seed)
      var generator = SplitMix64(seed: seed)
      var state = ClusterState()
      // A world proposes these itself: for a client without a session, and for its operators.
      let fixed: [Int: Command] = [
        0: .openSession, 50: .raiseFeatureLevel(to: .floor), 200: .raiseFeatureLevel(to: .newest),
      ]
      for step in 0..<1_000 {
        if step.isMultiple(of: 5) { commands.saw(state.snapshot) }
        if step > 200, step.isMultiple(of: 20), !effective.contains("dropUnfinishedIndex") {
          Self.beginBuild(in: &state)
        }
        let batch = fixed[step].map { CommandBatch($0) } ?? commands.batch(at: .epoch, &generator)
        let kinds = batch.commands.map(\.kind)
        proposed.formUnion(kinds)
        guard case .success(let applied) = state.apply(batch, at: state.snapshot.applied.next)
        else { continue }
        commands.note(batch, applied)
        succeeded.formUnion(kinds)
        if applied.hasChanges { effective.formUnion(kinds) }
      }
    }
  }

  private static let tally = (1...10 as ClosedRange<UInt64>).reduce(into: Tally()) {
    $0.run(seed: $1)
  }

  private func kinds(notIn found: Set<String>) -> [String] {
    Command.kinds.map(\.name).filter { !found.contains($0) }
  }

  @Test("It proposes every command")
  func proposed() {
    #expect(kinds(notIn: Self.tally.proposed) == [], "add it to CatalogCommands.swift")
  }

  @Test("No command is always refused")
  func succeeded() {
    #expect(kinds(notIn: Self.tally.succeeded) == [])
  }

  @Test("Each command changes the state sometimes, except the one that stores nothing")
  func effective() {
    #expect(kinds(notIn: Self.tally.effective) == ["allocateReadSnapshot"])
  }
}
