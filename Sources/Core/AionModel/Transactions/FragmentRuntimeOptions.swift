/// The parameters that a query fragment has for the node that executes it.
public struct FragmentRuntimeOptions: Hashable, Sendable, Codable {
  /// Together with `fragmentID` it identifies the fragment, for instance to cancel it.
  public var queryID: QueryID
  public var fragmentID: FragmentID
  /// The catalog version that the fragment was planned with; a node with a newer one may refuse the
  /// fragment. Take both versions from the snapshot that the plan is made from, or read them before
  /// it.
  public var catalogVersion: CatalogVersion
  /// The placement epoch that the fragment was planned with.
  public var placementEpoch: PlacementEpoch
  /// The shards that the fragment's transaction touches.
  public var txnScope: TxnScope
  /// The time after which the fragment is cancelled; nil: never.
  public var timeout: Duration?

  public init(
    queryID: QueryID, fragmentID: FragmentID, catalogVersion: CatalogVersion,
    placementEpoch: PlacementEpoch, txnScope: TxnScope = .local, timeout: Duration? = nil
  ) {
    self.queryID = queryID
    self.fragmentID = fragmentID
    self.catalogVersion = catalogVersion
    self.placementEpoch = placementEpoch
    self.txnScope = txnScope
    self.timeout = timeout
  }
}
