package import AionModel

extension TableKey {
  /// `database/relation`, as it prints.
  package init?(text: some StringProtocol) {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, let database = UInt32(parts[0]), let relation = UInt64(parts[1])
    else { return nil }
    self.init(database: DatabaseID(database), relation: RelationID(relation))
  }
}

extension ShardKey {
  /// Parses `database/relation/number`. The number may have the prefix `shard-`.
  package init?(text: some StringProtocol) {
    guard let slash = text.lastIndex(of: "/"), let table = TableKey(text: text[..<slash]) else {
      return nil
    }
    var number = text[text.index(after: slash)...]
    if number.hasPrefix("shard-") { number = number.dropFirst("shard-".count) }
    guard let shard = UInt32(number) else { return nil }
    self.init(table: table, shard: ShardID(shard))
  }
}
