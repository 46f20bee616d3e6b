/// The coordinator of a transaction and the time at which it began, to find transactions that were
/// left behind.
public struct TxnStart: Hashable, Sendable, Codable {
  public var txn: TxnID
  public var coordinator: NodeID
  /// By the coordinator's clock.
  public var time: WallTime

  package init(txn: TxnID, coordinator: NodeID, time: WallTime) {
    self.txn = txn
    self.coordinator = coordinator
    self.time = time
  }
}
