import AionModel
import AionText
import AionWire

/// Adds the next keys to an index, and begins the index if it does not exist. Each step is short,
/// so that writes go on. It changes nothing once the index is built.
struct BuildIndex: CatalogCommand {
  static let kind = "buildIndex"
  static let field: UInt32 = 71
  let definition: IndexDefinition

  private static var keysOfStep: Int { 2_000 }
  private static var bytesOfStep: Int { 1 << 20 }

  var levels: CommandLevels { .since(.keepsIndexes) }
  var proposer: Proposer { .client }
  var hazards: [Hazard] { [] }
  var keys: CommandKeys { .changesIndex(under: definition.prefix) }
  var subjects: CommandSubjects { .init(movesNoVersion: true) }
  var fields: JSONFields { definition.properties }

  func write(to words: inout Words) { words.add("build the \(definition.words)") }
  func encode(into writer: inout WireWriter) { definition.encode(into: &writer) }

  static func read(_ message: MessageFields, names: inout NodeNames) throws(WireError) -> Command {
    .buildIndex(try IndexDefinition(message))
  }

  func apply(to state: inout ClusterState) throws(ClusterError) -> CommandOutcome {
    try definition.check()
    let known = state.snapshot.index(definition)
    guard known?.isBuilt != true else { return .done }
    var index = if let known { known } else { try state.snapshot.newIndex(definition) }
    let left = MetadataRange(under: definition.prefix).before(known?.builtFrom)
    var rest = EntryRun(of: RangeQuery(left, isReversed: true), in: state.snapshot)
    rest.budget = Self.bytesOfStep
    for _ in 0..<Self.keysOfStep {
      guard let entry = rest.next() else { break }
      let value = ScannedValue(entry.value, for: definition.fields)
      state.update(index, from: nil, to: (MetadataRecord(entry), value), isOfBuild: true)
      index.builtFrom = entry.key
    }
    if rest.count == 0 { index.builtFrom = definition.prefix.bytes }
    if known == nil { state.indexEffects.growth += index.length }
    state.put(index)
    return .done
  }
}

/// Removes an index with its entries, if it exists. The keys stay.
struct DropIndex: CatalogCommand {
  static let kind = "dropIndex"
  static let field: UInt32 = 72
  let definition: IndexDefinition

  var levels: CommandLevels { .since(.keepsIndexes) }
  var proposer: Proposer { .client }
  var hazards: [Hazard] { [] }
  var keys: CommandKeys { .changesIndex(under: definition.prefix) }
  var subjects: CommandSubjects { .init(movesNoVersion: true) }
  var fields: JSONFields { definition.properties }

  func write(to words: inout Words) { words.add("drop the \(definition.words)") }
  func encode(into writer: inout WireWriter) { definition.encode(into: &writer) }

  static func read(_ message: MessageFields, names: inout NodeNames) throws(WireError) -> Command {
    .dropIndex(try IndexDefinition(message))
  }

  func apply(to state: inout ClusterState) throws(ClusterError) -> CommandOutcome {
    try definition.check()
    if let index = state.snapshot.index(definition) { state.drop(index) }
    return .done
  }
}

/// Removes an index after its build has failed, unless another program has finished it meanwhile.
struct DropUnfinishedIndex: CatalogCommand {
  static let kind = "dropUnfinishedIndex"
  static let field: UInt32 = 73
  let definition: IndexDefinition

  var levels: CommandLevels { .since(.guardsIndexes) }
  var proposer: Proposer { .client }
  var hazards: [Hazard] { [] }
  var keys: CommandKeys { .changesIndex(under: definition.prefix) }
  var subjects: CommandSubjects { .init(movesNoVersion: true) }
  var fields: JSONFields { definition.properties }

  func write(to words: inout Words) {
    words.add("drop the \(definition.words), if it is unfinished")
  }
  func encode(into writer: inout WireWriter) { definition.encode(into: &writer) }

  static func read(_ message: MessageFields, names: inout NodeNames) throws(WireError) -> Command {
    .dropUnfinishedIndex(try IndexDefinition(message))
  }

  func apply(to state: inout ClusterState) throws(ClusterError) -> CommandOutcome {
    try definition.check()
    if let index = state.snapshot.index(definition), !index.isBuilt { state.drop(index) }
    return .done
  }
}

extension ClusterState {
  fileprivate mutating func drop(_ index: IndexRecord) {
    removeEntries(of: index)
    remove(index)
    indexEffects.uniques.removeAll { $0.index.key == index.key }
  }
}

extension ClusterSnapshot {
  func newIndex(_ definition: IndexDefinition) throws(ClusterError) -> IndexRecord {
    let prefix = definition.prefix
    if let other = indexedPrefixes(in: .prefix(prefix)).first(where: { $0 != prefix }) {
      throw Refusals.invalidArgument(
        "indexed prefixes must not nest, and \"\(other.bytes.escaped)\" has an index")
    }
    try require(indexes(over: prefix).count + 1, atMost: 8, "indexes of a prefix")
    try require(indexRecords.count + 1, atMost: 1_024, "indexes")
    let number = (UInt32(1)...).first { !indexRecords.contains($0) } ?? 0
    return IndexRecord(key: number, definition: definition, builtFrom: prefix.bytes)
  }

  func index(_ definition: IndexDefinition) -> IndexRecord? {
    indexedPrefixes[definition.prefix]?.first { $0.definition == definition }
  }
}

extension Command {
  var buildsIndex: Bool { if case .buildIndex = self { true } else { false } }
}
