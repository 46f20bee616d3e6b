import AionCatalog
import AionModel

/// A kept table or database: the whole cluster as it was before the drop.
struct ReferenceDrop {
  let before: ReferenceCluster
  let index: UInt64
  /// Only hidden keys keep their expiries.
  let hidesKeys: Bool
}

extension ReferenceCluster {
  mutating func applyToDrops(_ command: Command, at index: UInt64) throws(ClusterError) {
    let level: FeatureLevel = if case .dropHidingKeys = command { 7 } else { 3 }
    if featureLevel < level { throw .needsFeatureLevel(level, current: featureLevel) }
    let drop = ReferenceDrop(before: self, index: index, hidesKeys: level == 7)
    switch command {
    case .dropKeeping(.table(let key), _):
      _ = try apply(.dropTable(key), at: index)
      drops[.table(key)] = drop
    case .dropKeeping(.database(let id), _), .dropHidingKeys(let id, _):
      _ = try apply(.dropIdleDatabase(id), at: index)
      drops = drop.before.drops
      for shard in drop.before.shards where shard.key.database == id {
        drops[.table(shard.key.table)] = drop.before.table(shard.key.table).map { _ in drop }
      }
      drops[.database(id)] = drop
    case .undrop(let target, let name):
      guard let drop = drops[target] else { throw Refusals.notKept("\(target)") }
      if let key = target.table { return try bringBack(key, as: name, index) }
      try bringBack(target.database, of: drop, as: name, index)
    case .purge(let target):
      guard drops.removeValue(forKey: target) != nil else { throw Refusals.notKept("\(target)") }
      if target.table == nil { drops = drops.filter { $0.key.database != target.database } }
    case .barNode(let node):
      if nodes.contains(where: { $0.id == node }) { _ = try apply(.removeNode(node), at: index) }
      extras.barred.insert(node)
    default: break
    }
  }

  func checkNotKept(_ id: DatabaseID) throws(ClusterError) {
    guard drops[.database(id)] != nil else { return }
    throw Refusals.invalidArgument(
      "database \(id) is still kept with its rows; use aionctl databases undrop")
  }

  private mutating func bringBack(
    _ key: TableKey, as name: String?, _ index: UInt64, withDatabase: Bool = false
  ) throws(ClusterError) {
    guard let old = drops[.table(key)]?.before, var table = old.table(key) else { return }
    table.name = name ?? table.name
    table.version = index
    try checkName(table.name, "the name of a table")
    _ = try place(of: key.database)
    if self.table(named: table.name, table.schema, in: key.database) != nil {
      throw Refusals.tableExists(table.quotedName)
    }
    if !withDatabase, shards.contains(where: { $0.key.table == key }) {
      throw Refusals.tableExists("\(key)")
    }
    drops[.table(key)] = nil
    tables = (tables + [table]).sorted { $0.key < $1.key }
    attach(.table(key), asIn: old)
    for shard in old.shards where shard.key.table == key {
      replace(shard) { _ in PlacementEpoch(index) }
    }
  }

  private mutating func bringBack(
    _ id: DatabaseID, of drop: ReferenceDrop, as name: String?, _ index: UInt64
  ) throws(ClusterError) {
    let old = drop.before
    var database = old.databases[try old.place(of: id)]
    database.name = name ?? database.name
    drops[.database(id)] = nil
    _ = try apply(.restoreDatabase(database), at: index)
    attach(.database(id), asIn: old)
    for key in drops.filter({ $1.index == drop.index }).compactMap(\.key.table).sorted()
    where key.database == id {
      try? bringBack(key, as: nil, index, withDatabase: true)
    }
    for shard in old.shards where shard.key.database == id && old.table(shard.key.table) == nil {
      replace(shard) { _ in PlacementEpoch(index) }
    }
    for entry in old.extras.metadata where entry.database == id {
      try store(entry.value, at: entry.key, in: id, index: index)
    }
  }

  private mutating func attach(_ target: PolicyTarget, asIn old: ReferenceCluster) {
    let name = old.extras.attached[target].flatMap { extras.policies[$0.lowercased()]?.name }
    extras.attached[target] = name
  }
}
