package import AionModel
package import AionWire

/// It has no SQL table: its rows name shards, which not every SQL user may see.
package struct TransactionListing: CatalogListing {
  package static let name = "txns"
  package static let summary = "Distributed transactions that have a record."
  package static let columns: [ListingColumn<TxnRecord>] = [
    .init("txn", \.id.rawValue, in: .aionctl),
    .init("status", { "\($0.status)" }, in: .aionctl),
    .init("decided", \.decidedAt?.rawValue, in: .aionctl),
    .init("shards", { $0.scope.shards.map(\.description) }, in: .aionctl),
    .init(
      "participants", { $0.participants.map { "\($0.shard)@\($0.leader?.description ?? "-")" } },
      in: .aionctl),
  ]

  package private(set) var isUndecidedOnly = false

  package init() {}
  package init(isUndecidedOnly: Bool) { self.isUndecidedOnly = isUndecidedOnly }

  package func records(in state: ClusterSnapshot) -> [TxnRecord] {
    isUndecidedOnly ? state.undecided() : state.transactions()
  }

  package func encode(into writer: inout WireWriter) { writer.bool(1, isUndecidedOnly) }

  package init(_ question: MessageFields) throws(WireError) {
    isUndecidedOnly = try question.number(1) != 0
  }
}
