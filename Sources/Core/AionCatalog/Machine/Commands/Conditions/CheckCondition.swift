import AionModel
import AionText
import AionWire

struct CheckCondition: CatalogCommand {
  static let kind = "check"
  static let field: UInt32 = 59
  let condition: StateCondition

  var levels: CommandLevels { .since(condition.level) }
  var proposer: Proposer { .client }
  var hazards: [Hazard] { [] }
  var keys: CommandKeys { .reads(condition.scope) }
  var subjects: CommandSubjects { .init(movesNoVersion: true) }

  var fields: JSONFields {
    switch condition.fact {
    case .key(let key, let index):
      [
        "database": .identity(key.database), "key": .text(key.bytes.escaped),
        "expecting": .identity(index),
      ]
    case .prefix(let prefix, let count, let highest):
      [
        "database": .identity(prefix.database), "prefix": .text(prefix.bytes.escaped),
        "count": .number(Int64(count)), "highestIndex": .identity(highest),
      ]
    case .range(let range, let count, let highest):
      [
        "database": .identity(range.database), "from": .text(range.start.escaped),
        "before": range.end.map { .text($0.escaped) }, "count": .number(Int64(count)),
        "highestIndex": .identity(highest),
      ]
    case .rows(let rows, let count, let highest):
      [
        "prefix": .text(rows.index.prefix.bytes.escaped), "by": .text(rows.index.fieldList),
        "from": .text(rows.positions.start.escaped),
        "before": rows.positions.end.map { .text($0.escaped) }, "count": .number(Int64(count)),
        "highestIndex": .identity(highest),
      ]
    case .database(.id(let id), let record):
      ["database": .identity(id), "id": .identity(record?.id)]
    case .database(.name(let name), let record): ["name": .text(name), "id": .identity(record?.id)]
    case .table(let table, let id):
      [
        "database": .identity(table.database), "schema": .text(table.schema),
        "name": .text(table.name), "id": .identity(id),
      ]
    }
  }

  func write(to words: inout Words) { words.add("check that \(condition.words)") }

  func encode(into writer: inout WireWriter) { condition.encode(into: &writer) }

  static func read(_ message: MessageFields, names: inout NodeNames) throws(WireError) -> Command {
    .check(try StateCondition(message))
  }

  func apply(to state: inout ClusterState) throws(ClusterError) -> CommandOutcome {
    let before = state.effects.checkedEntries
    defer { state.snapshot.checkedEntryTotal += state.effects.checkedEntries - before }
    try condition.check(in: state.snapshot, entries: &state.effects.checkedEntries)
    return .done
  }
}

extension Command {
  package var isCondition: Bool { if case .check = self { true } else { false } }
}
