package import AionCatalog
import AionMetadata
package import AionModel
package import AionText

/// The report of `aionlog usage`.
package struct PrefixUsage {
  private let state: ClusterSnapshot
  private let shares: PrefixShares

  /// - Parameter database: Nil for the cluster and all databases.
  package init(
    of state: ClusterSnapshot, under prefix: [UInt8], in database: DatabaseID?, limit: Int
  ) {
    self.state = state
    shares = PrefixShares(of: state, under: prefix, in: database, limit: limit)
  }

  private var others: PrefixShares.Share { shares.others }

  package var words: String {
    var table = TextTable([
      ("SIZE", .right), ("KEYS", .right), ("DATABASE", .left), ("PREFIX", .left),
    ])
    for (key, share) in shares.largest {
      let database = state.database(key.database)?.name ?? "-"
      table.add(["\(share.size)", grouped(share.keys), database, key.bytes.escaped])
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
    return JSONValue(fields: [
      "index": .unsigned(state.applied.rawValue),
      "bytes": .number(Int64(state.metadataLength.bytes)),
      "keptBytes": .number(Int64(state.keptKeysLength.bytes)),
      "limit": .number(Int64(state.metadataRoom.bytes)), "prefixes": .list(prefixes),
      "otherKeys": .number(Int64(others.keys)), "otherBytes": .number(Int64(others.size.bytes)),
    ])
  }
}
