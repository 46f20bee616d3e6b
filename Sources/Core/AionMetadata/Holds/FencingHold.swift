package import AionCatalog
package import AionModel

/// A hold on which a write depends.
package struct FencingHold: Sendable {
  package let key: MetadataKey
  /// The log index at which it was taken.
  package let index: LogIndex

  /// The owner's key, and that of the renewals.
  private var keys: [MetadataKey] {
    [key, MetadataKey(database: key.database, bytes: key.bytes + HoldClaim.renewalSuffix.utf8)]
  }

  /// Ends the hold, as its expiry would.
  package var deletion: CommandBatch {
    CommandBatch(keys.map { .deleteMetadata($0.bytes, in: $0.database) })
  }

  /// The holds whose keys the batch checks, and which still stand in this state. A batch that
  /// takes, renews or releases a hold is not under that hold.
  package static func all(of batch: CommandBatch, in state: ClusterSnapshot) -> [FencingHold] {
    let written = batch.commands.compactMap(\.writtenKey)
    return batch.commands.compactMap { command in
      guard case .check(let condition) = command, case .key(let key, let index) = condition.fact,
        let entry = state.metadata(key.bytes, in: key.database), entry.index == index,
        entry.expiry?.isHold ?? HoldOwner.isStored(as: entry.value)
      else { return nil }
      let hold = FencingHold(key: key, index: index)
      return hold.keys.contains(where: written.contains) ? nil : hold
    }
  }
}

extension Command {
  /// The key of a put or a deletion of one key.
  fileprivate var writtenKey: MetadataKey? {
    switch self {
    case .putMetadata(let key, _, let database, _), .putExpiring(let key, _, let database, _, _),
      .deleteMetadata(let key, let database, _):
      MetadataKey(database: database, bytes: key)
    default: nil
    }
  }
}
