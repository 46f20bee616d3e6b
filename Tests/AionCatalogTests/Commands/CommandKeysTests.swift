import AionCatalog
import AionModel
import TestSupport
import Testing

@Suite("The keys that a command declares")
struct CommandKeysTests {
  @Test(
    "A command changes no key but those that it declares, and those as it declares",
    arguments: 0..<TestRun.count(full: 20, quick: 2 as UInt64))
  func effects(seed: UInt64) throws {
    var generator = CommandGenerator(seed: seed)
    var state = ClusterState()
    for command in (0..<600).flatMap({ _ in generator.batch().commands }) {
      let before = state.snapshot
      state.apply(CommandBatch(command), at: before.applied.next)
      let after = state.snapshot
      let context: Comment = "seed \(seed): \(command); \(TestRun.command())"
      for key in [before, after].flatMap({ $0.metadataRecords.elements.map(\.key) }) {
        let entry = after.metadata(key.bytes, in: key.database)
        guard entry != before.metadata(key.bytes, in: key.database) else { continue }
        let old = before.metadataValue(of: key)
        try #require(Self.foretells(command.keys, key, from: old, to: entry?.value), context)
      }
    }
  }

  private static func foretells(
    _ declared: CommandKeys, _ key: MetadataKey, from old: [UInt8]?, to value: [UInt8]?
  ) -> Bool {
    switch declared {
    case .bookkeeping, .catalog, .reads, .purgesDatabase, .drawsNumbers, .changesIndex,
      .writes(.renew):
      false
    case .writes(.put(let own, let written, _)), .writes(.putExpiring(let own, let written, _, _)):
      own == key && written == value
    case .writes(.add(let addition)):
      addition.key == key && value != nil && (try? addition.sum(to: old))?.json == value
    case .writes(.delete(let own, _)), .writes(.expire(let own)): own == key && value == nil
    case .writes(.deleteRange(let range)): range.contains(key) && value == nil
    case .writes(.deleteAll(let prefix)): key.starts(with: prefix) && value == nil
    case .dropsDatabase(let id): key.database == id && value == nil
    case .undropsDatabase(let id): key.database == id && value != nil
    }
  }

  @Test("Only the commands of sessions and idempotency keys are bookkeeping")
  func bookkeeping() {
    for command in CommandRow.commands {
      let isBookkeeping = command.isOfSession || command.idempotencyKey != nil
      #expect((command.keys == .bookkeeping) == isBookkeeping, "\(command)")
    }
  }

  @Test("A condition declares the keys that it checks")
  func conditions() {
    let key = MetadataKey(database: 7, bytes: [1])
    let checks: [Command] = [
      .check(.metadata([1], in: 7, hasIndex: 0)),
      .check(.metadata(prefix: [1], in: 7, hasCount: 0, highestIndex: 0)),
      .check(.metadataRange(prefix: [1], in: 7, hasCount: 0)),
      .check(StateCondition(.database(.id(7), is: nil))),
    ]
    let scopes: [ReadScope] = [
      .keys(.key(key)), .keys(.prefix(key)), .keys(.range(MetadataRange(under: key))), .catalog,
    ]
    #expect(checks.map(\.keys) == scopes.map(CommandKeys.reads))
  }

  @Test("The drop, undrop and purge of a database concern its keys, and those of a table do not")
  func drops() {
    func keys(of target: DropTarget) -> [CommandKeys] {
      [Command.dropKeeping(target), .undrop(target), .purge(target)].map(\.keys)
    }
    #expect(keys(of: .database(7)) == [.dropsDatabase(7), .undropsDatabase(7), .purgesDatabase(7)])
    #expect(keys(of: .table(.orders)) == [.catalog, .catalog, .catalog])
  }
}
