package import AionCatalog
public import AionModel

/// What a control plane needs of the transaction in whose closure it is called.
///
/// A task that the closure has started may outlive it. Once the closure has ended, these functions
/// do nothing or return nil, and the call goes on as any other.
package protocol EnclosingTransaction: Sendable {
  /// Whether its closure is still running.
  var isOpen: Bool { get }

  /// Ends the transaction with this error, and throws it.
  func refuse(_ refusal: ClusterError) throws(ClusterError)

  /// Makes the commit depend on these versions, which are those of a state that the closure reads.
  func noteCatalog(_ versions: VersionPair) throws(ClusterError)

  /// Reads as the transaction does: the entry of a key, if there is one.
  func page(at key: MetadataKey) async throws(ClusterError) -> MetadataPage?

  /// The same for the first entries of a range.
  func page(of query: RangeQuery) async throws(ClusterError) -> MetadataPage?
}

/// While both stay the same, so do the databases, roles, tables, nodes and shards.
package struct VersionPair: Hashable, Sendable {
  package let catalog: CatalogVersion
  package let placement: PlacementEpoch

  package init(catalog: CatalogVersion, placement: PlacementEpoch) {
    self.catalog = catalog
    self.placement = placement
  }

  package init(of state: ClusterSnapshot) {
    self.init(catalog: state.catalogVersion, placement: state.placementEpoch)
  }
}

extension EnclosingTransaction {
  /// Nil unless the query is for keys.
  func answer<Asked: StateQuery>(to query: Asked) async throws(ClusterError) -> Asked.Answer? {
    guard let query = query as? MetadataQuery else { return nil }
    if query.isExact { return try await page(at: query.prefix) as? Asked.Answer }
    let range = MetadataRange(under: query.prefix).after(query.after)
    return try await page(of: RangeQuery(range, limit: max(query.limit, 1))) as? Asked.Answer
  }
}

extension CommandBatch {
  /// Its first writes, for an error.
  package var summaryOfWrites: String {
    let writes = commands.filter { !$0.isCondition }
    guard !writes.isEmpty else { return "no write" }
    return writes.prefix(3).map(\.description).joined(separator: "; ")
      + (writes.count > 3 ? "; and \(writes.count - 3) more" : "")
  }

  var refusalInTransaction: ClusterError {
    let call = commands.first { !$0.isCondition }?.callOfEdit ?? "edit.get"
    return Refusals.writeInTransaction((summaryOfWrites, "call \(call) instead"))
  }
}

extension Command {
  fileprivate var callOfEdit: String {
    switch keys {
    case .writes(.put), .writes(.putExpiring): return "edit.put"
    case .writes(.delete), .writes(.expire): return "edit.delete"
    case .writes(.deleteAll), .writes(.deleteRange): return "edit.deleteAll"
    case .writes(.add): return "edit.add"
    case .drawsNumbers: return "edit.next"
    case .changesIndex: return "outsideTransaction"
    case .writes(.renew), .bookkeeping, .catalog, .reads, .dropsDatabase, .undropsDatabase,
      .purgesDatabase:
      if case .createDatabase = self { return "edit.createDatabase" }
      if case .createTable = self { return "edit.createTable" }
      return "edit.apply(.\(kind)(…))"
    }
  }
}

extension Refusals {
  /// The closure of `atomically` has read in a way that the commit cannot check.
  public static let uncheckedRead = NamedRefusal("ZA113") { (read: String) in
    "the commit cannot check \(read) inside atomically, so it could overwrite a newer value; call "
      + "edit.get instead, or wrap the read in plane.outsideTransaction { … }"
  }

  /// The closure of `atomically` has written through its control plane, and not through its edit.
  public static let writeInTransaction = NamedRefusal("ZA111") {
    (refused: (write: String, advice: String)) in
    "a write through the control plane inside atomically would repeat with each attempt, and stay "
      + "if the transaction fails (\(refused.write)); \(refused.advice), or wrap it in "
      + "plane.outsideTransaction { … }"
  }
}
