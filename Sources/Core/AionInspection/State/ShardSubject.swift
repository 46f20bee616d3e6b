package import AionModel

/// A shard as a person gives it: a `TableSubject` and a number, `shop.orders/7` or `shop/16384/7`.
/// The number may have the prefix `shard-`.
package struct ShardSubject: Hashable, Sendable {
  package let table: TableSubject
  private let shard: ShardID

  package init?(_ text: String) {
    guard let slash = text.lastIndex(of: "/"), let table = TableSubject(text[..<slash]) else {
      return nil
    }
    var number = text[text.index(after: slash)...]
    if number.hasPrefix("shard-") { number = number.dropFirst("shard-".count) }
    guard let shard = UInt32(number) else { return nil }
    (self.table, self.shard) = (table, ShardID(shard))
  }

  /// The shards that may be meant: one for each table that has, or had, the name.
  package func keys(in data: DataDirectory) -> [ShardKey] {
    table.keys(in: data).map { ShardKey(table: $0, shard: shard) }
  }
}
