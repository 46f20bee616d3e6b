import AionCatalog
import AionModel

/// Commands of feature level 2 about a few tables, policies and entries of metadata.
struct TableCommands {
  private let names = ["orders", "items", "users"]
  private let policies = ["near", "far"]
  private var hasDatabase = false
  /// The tables of the default database, with the index of their creation or last definition.
  private var tables: [(key: TableKey, version: LogIndex)] = []
  private var lastPut = LogIndex.zero

  mutating func note(_ command: Command, _ outcome: CommandOutcome, at index: LogIndex) {
    if case .bootstrapDefault = command { hasDatabase = true }
    if case .putMetadata = command { lastPut = index }
    if case .dropTable(let key) = command { tables.removeAll { $0.key == key } }
    if case .dropKeeping(.table(let key), _) = command { tables.removeAll { $0.key == key } }
    if case .undrop(.table(let key), _) = command { note(key, at: index) }
    if case .createdTable(let key) = outcome { note(key, at: index) }
    if case .alterTable(let key, _, _) = command { note(key, at: index) }
  }

  private mutating func note(_ key: TableKey, at index: LogIndex) {
    tables.removeAll { $0.key == key }
    tables.append((key, index))
  }

  func command(on nodes: [NodeID], _ generator: inout SplitMix64) -> Command {
    guard hasDatabase else { return .bootstrapDefault(owner: "ada") }
    let (key, version) = table(&generator)
    switch generator.below(16) {
    case 0...3: return creation(on: nodes, &generator)
    case 4: return .renameTable(key, to: generator.one(of: names))
    case 5: return .alterTable(key, definition: [UInt8(generator.below(9))], expecting: version)
    case 6: return .dropTable(key)
    case 7, 8: return .splitShard(shard(&generator))
    case 9...12: return aboutPolicies(of: key, on: nodes, &generator)
    default: return aboutMetadata(&generator)
    }
  }

  func shard(_ generator: inout SplitMix64) -> ShardKey {
    ShardKey(table: table(&generator).key, shard: ShardID(UInt32(generator.below(3))))
  }

  private func table(_ generator: inout SplitMix64) -> (key: TableKey, version: LogIndex) {
    tables.isEmpty ? (TableKey(database: .default, relation: 0), .zero) : generator.one(of: tables)
  }

  private func creation(on nodes: [NodeID], _ generator: inout SplitMix64) -> Command {
    var request = CreateTableRequest(name: generator.one(of: names), database: .default)
    if generator.below(4) == 0 { request.policy = generator.one(of: policies) }
    if generator.below(4) == 0 {
      (request.id, request.routing) = (RelationID(UInt64(generator.below(2))), .modulo)
      return .createTable(request)
    }
    let placements = (0..<UInt32(generator.number(in: 1...3))).map {
      [ShardPlacement(shard: ShardID($0), node: generator.one(of: nodes), role: .leader)]
    }
    return .createTable(request, placements: placements)
  }

  private func aboutPolicies(
    of table: TableKey, on nodes: [NodeID], _ generator: inout SplitMix64
  ) -> Command {
    let name = generator.one(of: policies)
    switch generator.below(7) {
    case 0, 1: return .setPolicy(PlacementPolicy(name: name, voters: generator.number(in: 1...3)))
    case 2: return .dropPolicy(name: name)
    case 3, 4:
      let targets: [PolicyTarget] = [.cluster, .database(.default), .table(table)]
      return .attachPolicy(generator.below(2) == 0 ? nil : name, to: generator.one(of: targets))
    case 5:
      let zone = NodeAttributeConstraint(key: "zone", value: "z\(generator.below(3))")
      return .setNodeAttributes(generator.one(of: nodes), to: [zone])
    default: return .setMaintenancePaused(generator.below(2) == 0)
    }
  }

  private func aboutMetadata(_ generator: inout SplitMix64) -> Command {
    let (key, database) = ([UInt8(generator.below(3))], DatabaseID(UInt32(generator.below(4))))
    let expected: LogIndex? = generator.one(of: [nil, nil, LogIndex.zero, lastPut])
    if generator.below(3) == 0 { return .deleteMetadata(key, in: database, expecting: expected) }
    let value = [UInt8](repeating: 7, count: generator.below(200))
    return .putMetadata(key, value: value, in: database, expecting: expected)
  }

  /// A batch of feature level 5 or 6, as a transaction makes them.
  func transaction(_ generator: inout SplitMix64) -> CommandBatch {
    let (key, database) = ([UInt8(generator.below(3))], DatabaseID(UInt32(generator.below(2))))
    let index: LogIndex = generator.one(of: [LogIndex.zero, lastPut])
    let count = index == .zero ? 0 : 1
    let range = MetadataRange(in: database, from: key, before: [key[0] + 1])
    let first: Command = generator.one(of: [
      Command.check(.metadata(key, in: database, hasIndex: index)),
      .check(.metadata(prefix: key, in: database, hasCount: count, highestIndex: index)),
      .check(StateCondition(.range(range, count: count, highest: index))),
      .deleteMetadataPrefix(key, in: database),
    ])
    return CommandBatch([first, aboutMetadata(&generator)])
  }
}
