import AionCatalog

/// A listing whose records a server without `StateQuery` gives for a `Query`. During an upgrade
/// that saves fetching the complete state.
protocol ReleasedListing: CatalogListing {
  var released: Query { get }
  static func records(in answer: ReadAnswer) -> [Record]
}

extension ReleasedListing {
  func rows(in answer: ReadAnswer) -> [[ListingValue]] { Self.records(in: answer).map(Self.row) }
}

extension DatabaseListing: ReleasedListing {
  var released: Query { .databases }
  static func records(in answer: ReadAnswer) -> [Record] { answer.databases }
}

extension RoleListing: ReleasedListing {
  var released: Query { .roles }
  static func records(in answer: ReadAnswer) -> [Record] { answer.roles }
}

extension TransactionListing: ReleasedListing {
  var released: Query { isUndecidedOnly ? .undecided : .transactions }
  static func records(in answer: ReadAnswer) -> [Record] {
    answer.transactions.map { ($0, nil, false) }
  }
}
