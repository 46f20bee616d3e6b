/// The queries that this release answers.
package enum KnownQueries {
  /// Add new ones at the end: SQL numbers its tables in this order.
  package static let all: [any StateQuery.Type] = [
    DatabaseListing.self,
    RoleListing.self,
    NodeListing.self,
    TransactionListing.self,
    TableListing.self,
    TableQuery.self,
    PolicyQuery.self,
    AttributeQuery.self,
    MetadataQuery.self,
    LeadershipQuery.self,
    SealQuery.self,
    KeptQuery.self,
    HostQuery.self,
    CheckedRead.self,
    MetadataUsageQuery.self,
    RangeQuery.self,
    CountQuery.self,
    SequenceQuery.self,
    IndexesQuery.self,
    IndexCheck.self,
    IndexUsageQuery.self,
  ]

  /// The queries that `aionctl` and SQL show.
  package static let listings = all.compactMap { $0 as? any CatalogListing.Type }
}
