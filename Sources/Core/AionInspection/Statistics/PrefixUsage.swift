package import AionCatalog
package import AionModel
package import AionText

/// The room that the keys under a prefix take, by their next part.
package struct PrefixUsage {
  private struct Share {
    var keys = 0
    var size = ByteCount.zero
  }

  private let state: ClusterSnapshot
  private let largest: [(key: MetadataKey, value: Share)]
  private let others: Share

  /// - Parameter database: Nil for the cluster and all databases.
  package init(
    of state: ClusterSnapshot, under prefix: [UInt8], in database: DatabaseID?, limit: Int
  ) {
    var shares: [MetadataKey: Share] = [:]
    for id in database.map({ [$0] }) ?? [.cluster] + state.databases().map(\.id) {
      for (key, stored) in state.metadataRecords.elements(
        under: MetadataKey(database: id, bytes: prefix))
      {
        let rest = key.bytes[prefix.count...]
        let end =
          rest.firstIndex(where: "/:".utf8.contains) ?? rest.firstIndex(where: "-._".utf8.contains)
        let group = MetadataKey(
          database: id, bytes: end.map { Array(key.bytes[...$0]) } ?? key.bytes)
        shares[group, default: Share()].keys += 1
        shares[group, default: Share()].size += ByteCount(stored.record.length)
      }
    }
    let sorted = shares.sorted { ($1.value.size, $0.key) < ($0.value.size, $1.key) }
    self.state = state
    largest = Array(sorted.prefix(limit))
    others = sorted.dropFirst(limit).reduce(Share()) {
      Share(keys: $0.keys + $1.value.keys, size: $0.size + $1.value.size)
    }
  }

  package var words: String {
    var table = TextTable([
      ("SIZE", .right), ("KEYS", .right), ("DATABASE", .left), ("PREFIX", .left),
    ])
    for (key, share) in largest {
      let database = state.database(key.database)?.name ?? "-"
      table.add(["\(share.size)", grouped(share.keys), database, key.bytes.escaped])
    }
    if others.keys > 0 { table.add(["\(others.size)", grouped(others.keys), "", "(all others)"]) }
    return table.text()
      + "\n\nall metadata takes \(state.metadataLength) of \(state.metadataRoom)"
  }

  package var fields: JSONValue {
    let prefixes = largest.map { key, share in
      JSONValue(fields: [
        "database": .unsigned(UInt64(key.database.rawValue)), "prefix": .text(key.bytes.escaped),
        "keys": .number(Int64(share.keys)), "bytes": .number(Int64(share.size.bytes)),
      ])
    }
    return JSONValue(fields: [
      "index": .unsigned(state.applied.rawValue),
      "bytes": .number(Int64(state.metadataLength.bytes)),
      "limit": .number(Int64(state.metadataRoom.bytes)), "prefixes": .list(prefixes),
      "otherKeys": .number(Int64(others.keys)), "otherBytes": .number(Int64(others.size.bytes)),
    ])
  }
}
