package import AionCatalog
import AionMetadata
package import AionModel
package import AionText

/// The report of `aionlog usage`.
package struct PrefixUsage {
  private let state: ClusterSnapshot
  private let shares: PrefixShares
  private let indexes: [IndexUsage]

  /// - Parameter database: Nil for the cluster and all databases.
  package init(
    of state: ClusterSnapshot, under prefix: [UInt8], in database: DatabaseID?, limit: Int
  ) {
    self.state = state
    shares = PrefixShares(of: state, under: prefix, in: database, limit: limit)
    indexes = database?.isCluster == false ? [] : IndexUsageQuery(under: prefix).answer(from: state)
  }

  package var warnings: [String] { indexes.compactMap(\.warning) }

  private var others: PrefixShares.Share { shares.others }

  package var words: String {
    var table = TextTable([
      ("SIZE", .right), ("KEYS", .right), ("DATABASE", .left), ("PREFIX", .left),
    ])
    let ofKeys = shares.largest.map { key, share in
      (share.size, share.keys, state.database(key.database)?.name ?? "-", key.bytes.escaped)
    }
    let ofIndexes = indexes.map { (ByteCount($0.bytes), $0.rows, "-", "(\($0.index.words))") }
    for (size, count, database, name) in (ofKeys + ofIndexes).sorted(by: { $0.0 > $1.0 }) {
      table.add(["\(size)", grouped(count), database, name])
    }
    if others.keys > 0 { table.add(["\(others.size)", grouped(others.keys), "", "(all others)"]) }
    return table.text()
      + "\n\nall metadata takes \(state.useOfRoom)"
  }

  package var fields: JSONValue {
    let prefixes = shares.largest.map { key, share in
      JSONValue(fields: [
        "database": .unsigned(UInt64(key.database.rawValue)), "prefix": .text(key.bytes.escaped),
        "keys": .number(Int64(share.keys)), "bytes": .number(Int64(share.size.bytes)),
      ])
    }
    let ofIndexes = indexes.map { usage in
      let index = usage.index.definition
      return JSONValue(fields: [
        "prefix": .text(index.prefix.bytes.escaped), "by": .text(index.fieldArgument),
        "unique": .flag(index.isUnique), "rows": .number(Int64(usage.rows)),
        "bytes": .number(Int64(usage.bytes)),
      ])
    }
    return JSONValue(fields: [
      "index": .unsigned(state.applied.rawValue),
      "bytes": .number(Int64(state.metadataLength.bytes)),
      "keptBytes": .number(Int64(state.keptKeysLength.bytes)),
      "limit": .number(Int64(state.metadataRoom.bytes)), "prefixes": .list(prefixes),
      "indexes": .list(ofIndexes),
      "otherKeys": .number(Int64(others.keys)), "otherBytes": .number(Int64(others.size.bytes)),
    ])
  }
}
