import AionModel
import AionNode
import AionPlane
import Synchronization

/// Checks puts against indexes before the log, until feature level 9 does so in the state machine.
final class IndexGate: Sendable {
  private let catalog: SharedCatalog
  /// A level is never lowered, so from then on no write needs the state's lock here.
  private let isObsolete = Atomic(false)

  init(of catalog: SharedCatalog) { self.catalog = catalog }

  func refusal(of batch: CommandBatch) -> ClusterError? {
    guard !isObsolete.load(ordering: .relaxed) else { return nil }
    // The values are scanned outside the lock.
    let indexed = catalog.read { state -> ClusterSnapshot? in
      if state.featureLevel >= .guardsIndexes { isObsolete.store(true, ordering: .relaxed) }
      return state.indexRecords.isEmpty ? nil : state
    }
    return indexed?.refusalByIndexes(of: batch)
  }
}
