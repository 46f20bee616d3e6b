public import AionModel

extension ClusterSnapshot {
  /// The record of a transaction; nil if it is unknown or forgotten.
  public func record(_ txn: TxnID) -> TxnRecord? { txnRecords[txn]?.record }

  /// All transactions that have a record, in the order of their ids.
  public func transactions() -> [TxnRecord] { txnRecords.elements.map(\.value.record) }

  /// The transactions that are neither committed nor aborted, in the order of their ids.
  public func undecided() -> [TxnRecord] {
    undecidedTxns.elements.compactMap { txnRecords[$0.key]?.record }
  }
}
