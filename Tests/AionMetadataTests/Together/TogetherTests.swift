import AionServer
import TestSupport
import Testing

/// Random histories mix every write on keys with passing time, and with everything that handles
/// stored data. After each step the store must agree with a plain model.
///
/// Most bugs are where two features meet. So the steps include crashes, a full disk, compaction,
/// backups, export and import, drops, copied directories, history, undo and watches. The store is
/// opened embedded or as a lone member, and the steps call the code of `aionctl` and `aionlog`.
///
/// Transfers must keep their sum, counters must match what they count, and no id may come twice.
/// Each index must equal one that is computed afresh. The test also fails if the histories never
/// use some command or record on keys, so add a step for each new one.
@Suite("All features on keys together", .serialized, .timeLimit(.minutes(30)))
struct TogetherTests {
  /// The highest fields of release 0.8.0. A later command or record counts as one on keys, unless
  /// it is named in `others`.
  private static let (lastCommand, lastRecord): (UInt32, UInt32) = (70, 27)
  private static let others: Set<String> = []
  private static let commandsOnKeys: Set = [
    "putMetadata", "deleteMetadata", "deleteMetadataPrefix", "deleteMetadataRange", "check",
    "putExpiring", "renewMetadata", "expireMetadata", "addToMetadata", "reserveNumbers",
    "dropDatabase", "dropIdleDatabase", "dropKeeping", "dropHidingKeys", "undrop", "purge",
    "applyOnce", "claimKey",
  ]
  private static let recordsOnKeys: Set = [
    "metadata", "hidden", "expiry", "sequence", "keyedWrite", "keyClaim",
  ]

  @Test("The store agrees with the model, and the histories use every command and record on keys")
  func histories() async throws {
    var (commands, records) = (Set<String>(), Set<String>())
    for seed: UInt64 in 0..<TestRun.count(full: 60, quick: 3) {
      try await withScratchFolder { folder in
        let run = try await TogetherRun(seed: seed, in: folder)
        do { try await run.play(steps: TestRun.count(full: 600, quick: 200)) } catch {
          let last = run.trace.suffix(12).joined(separator: "\n")
          Issue.record("seed \(seed): \(error)\n\(TestRun.command()), after:\n\(last)")
        }
        await run.store.close()
        commands.formUnion(run.commands)
        records.formUnion(run.records)
      }
    }
    let laterCommands = Command.kinds.filter { $0.field > Self.lastCommand }.map(\.name)
    let laterRecords = ClusterSnapshot.recordKinds.map { $0.kind }
      .filter { $0.field > Self.lastRecord }.map(\.name)
    #expect(Self.commandsOnKeys.union(laterCommands).subtracting(Self.others + commands) == [])
    #expect(Self.recordsOnKeys.union(laterRecords).subtracting(Self.others + records) == [])
  }
}

extension Set {
  fileprivate static func + (left: Set, right: Set) -> Set { left.union(right) }
}
