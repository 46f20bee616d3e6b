package import AionModel
import AionWire

extension ClusterSnapshot {
  /// For a holder that keeps a state for its catalog. While a state has the keys, each write must
  /// copy its leaf, and the old leaves stay in memory. The digest and the lengths still count them.
  package var withoutKeys: ClusterSnapshot {
    var state = self
    state.metadataRecords = KeyTree()
    state.hiddenKeys = KeyTree()
    state.expiries = ExpiryTree()
    state.indexEntries = KeyTree()
    return state
  }

  /// About the memory that an earlier state keeps alive beside this one: the leaves of its trees
  /// that the two do not share, and the records that only it has.
  ///
  /// So a million writes to one key cost one leaf and one old value. The time follows the result.
  package func extraMemory(of earlier: ClusterSnapshot) -> ByteCount {
    var bytes = earlier.metadataRecords.memory(beside: metadataRecords)
    earlier.expiries.forEachLeaf(missingIn: expiries) { bytes += $0.records.size }
    bytes += earlier.indexEntries.memory(beside: indexEntries)
    let packed: [any StateRecord.Type] = [MetadataRecord.self, ExpiryRecord.self, IndexEntry.self]
    for kind in Self.recordKinds where !packed.contains(where: { $0 == kind }) {
      bytes += kind.memory(in: earlier, beside: self)
    }
    bytes += earlier.shardPlaces.memory(beside: shardPlaces)
    bytes += earlier.tableNames.memory(beside: tableNames)
    bytes += earlier.keyedOrder.memory(beside: keyedOrder)
    bytes += earlier.claimOrder.memory(beside: claimOrder)
    bytes += earlier.sessionUses.memory(beside: sessionUses)
    return ByteCount(bytes)
  }
}

extension StateRecord {
  fileprivate static func memory(in earlier: ClusterSnapshot, beside later: ClusterSnapshot) -> Int
  {
    earlier[keyPath: tree].memory(beside: later[keyPath: tree]) { key, old, new in
      guard old.hash != new?.hash else { return 0 }
      var writer = WireWriter()
      Self(key, old).encode(into: &writer)
      return writer.count
    }
  }
}

extension KeyTree {
  fileprivate func memory(beside later: KeyTree) -> Int {
    var bytes = 0
    forEachLeaf(missingIn: later) { leaf in
      bytes += leaf.size
      for place in 0..<leaf.count {
        guard let value = leaf.largeValue(at: place) else { continue }
        // By address, because a state that was loaded anew has equal values, and shares none.
        let new = later.find(leaf.key(at: place)) { $0.largeValue(at: $1) } ?? nil
        if new?.isStored(with: value) != true { bytes += value.count }
      }
    }
    return bytes
  }
}

extension BTree {
  /// - Parameter content: The bytes outside of the leaf that only the old value has.
  fileprivate func memory(
    beside later: BTree, content: (Key, _ old: Value, _ new: Value?) -> Int = { _, _, _ in 0 }
  ) -> Int {
    // A leaf is two thirds full on average.
    let slot = MemoryLayout<Element>.stride * 3 / 2
    var bytes = 0
    later.compare(with: self) { key, old, new in
      if let old { bytes += slot + content(key, old, new) }
    }
    return bytes
  }
}
