import AionLeadership
import AionModel

extension RestoreComparison {
  /// Adds the columns for programs to a sheet of `lines`.
  func addFacts(to sheet: inout Sheet) {
    var rows = findings.map(\.facts)
    if omitted > 0 { rows.append(["kind": "omitted", "count": .number(UInt64(omitted))]) }
    rows.append(["kind": .text("\(stage)")])
    let columns = [
      "kind", "node", "shard", "start", "holders", "epoch", "backupHolders", "backupEpoch", "count",
      "table", "name", "nodes", "database",
    ]
    for column in columns { sheet.add(column: column, rows.map { $0[column] ?? Sheet.Cell.none }) }
  }
}

extension RestoreComparison.Finding {
  fileprivate var facts: [String: Sheet.Cell] {
    switch self {
    case .missingNode(let node): ["kind": "missingNode", "node": .text(node.name)]
    case .unknownShard(let key): ["kind": "unknownShard", "shard": .text("\(key)")]
    case .split(let key, let start):
      ["kind": "split", "shard": .text("\(key)"), "start": .text(start.hexadecimal)]
    case .waiting(let key, let nodes):
      ["kind": "waiting", "shard": .text("\(key)"), "nodes": .list(nodes.map(\.name))]
    case .orphan(let key): ["kind": "orphan", "shard": .text("\(key)")]
    case .newTable(let key, let name):
      ["kind": "newTable", "table": .text("\(key)"), "name": .text(name)]
    case .undropped(let key): ["kind": "undropped", "table": .text("\(key)")]
    case .dropped(let key): ["kind": "dropped", "table": .text("\(key)")]
    case .disowned(let key): ["kind": "disowned", "table": .text("\(key)")]
    case .renamed(let key, let name):
      ["kind": "renamed", "table": .text("\(key)"), "name": .text(name)]
    case .renamedDatabase(let id, let name):
      ["kind": "renamedDatabase", "database": .text("\(id)"), "name": .text(name)]
    case .forcing(let key, let holders, let leftOut):
      [
        "kind": "forcing", "shard": .text("\(key)"), "holders": .list(holders.map(\.name)),
        "nodes": .list(leftOut.map(\.name)),
      ]
    case .consequence(let fate, let count):
      ["kind": .text("\(fate)"), "count": .number(UInt64(count))]
    case .notHeld(let key): ["kind": "notHeld", "shard": .text("\(key)")]
    case .changed(let key, let now, let backup):
      [
        "kind": "changed", "shard": .text("\(key)"), "holders": .list(now.nodes.map(\.name)),
        "epoch": .number(now.epoch.rawValue), "backupHolders": .list(backup.nodes.map(\.name)),
        "backupEpoch": .number(backup.epoch.rawValue),
      ]
    }
  }
}
