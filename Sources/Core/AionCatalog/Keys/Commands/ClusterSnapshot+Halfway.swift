import AionModel

extension ClusterSnapshot {
  /// False only if it is certain that no command is refused after another has changed the state.
  /// Ask `mayRefuseForIndexes` first.
  ///
  /// That is proven for conditions that are followed by writes of metadata, as a transaction makes
  /// them. A condition may fail, because nothing has changed by then. The writes change neither the
  /// feature level, nor the databases, nor the room, so this state answers for all of them.
  package func mayRefuseHalfway(_ commands: [Command]) -> Bool {
    guard featureLevel >= CommandBatch.levels(of: commands).needed else { return true }
    let writes = commands.drop(while: \.isCondition)
    var growth = 0
    var earlier = EarlierWrites(among: writes)
    for place in writes.indices {
      earlier.end = place
      guard case .writes(let write) = writes[place].keys,
        let length = provenGrowth(by: write, after: &earlier)
      else { return true }
      growth += length
    }
    // As if nothing was replaced or deleted.
    return !hasMetadataRoom(for: growth)
  }

  /// The most that the write takes of the room; nil if it may be refused for another reason.
  private func provenGrowth(by write: KeyWrite, after earlier: inout EarlierWrites) -> Int? {
    func growth(by put: PutMetadata) -> Int? {
      guard (try? put.checkLengths()) != nil, accepts(put.target, after: &earlier) else {
        return nil
      }
      return put.length
    }
    func nothing(for key: MetadataKey, expecting index: LogIndex? = nil) -> Int? {
      accepts(MetadataTarget(key: key, expected: index), after: &earlier) ? 0 : nil
    }
    switch write {
    case .put(let key, let value, let index), .putExpiring(let key, let value, let index, nil):
      return growth(by: PutMetadata(target: .init(key: key, expected: index), value: value))
    case .putExpiring(let key, let value, let index, let expiry?):
      guard (try? expiry.checkForLog()) != nil else { return nil }
      return growth(by: PutMetadata(target: .init(key: key, expected: index), value: value))
    case .delete(let key, let index): return nothing(for: key, expecting: index)
    case .deleteAll(let prefix): return nothing(for: prefix)
    case .expire: return 0
    case .add(let addition):
      guard !earlier.mayChange(addition.key),
        addition.expiry == nil || (try? addition.expiry?.checkForLog()) != nil,
        let sum = try? addition.sum(to: metadataValue(of: addition.key))
      else { return nil }
      return growth(by: addition.put(of: sum))
    // These are rare, or come in long batches, where a copy costs little for each of them.
    case .renew, .deleteRange: return nil
    }
  }

  private func accepts(_ target: MetadataTarget, after earlier: inout EarlierWrites) -> Bool {
    let key = target.key
    guard (try? key.check(as: "key")) != nil, hasMetadata(in: key.database) else { return false }
    guard let expected = target.expected else { return true }
    return !earlier.mayChange(key) && metadataIndex(of: key) == expected
  }
}

/// The writes of a batch before some place. One of them may have changed the index or the value
/// that a later write expects.
private struct EarlierWrites {
  /// Up to this many are compared one by one. An import has thousands, whose keys are hashed.
  private static var few: Int { 16 }

  private let writes: ArraySlice<Command>
  /// The place. It only grows.
  var end: Int
  /// The keys of the writes before `hashedEnd`. Nil stands for a write of several keys.
  private var hashed: Set<MetadataKey?> = []
  private var hashedEnd: Int

  init(among writes: ArraySlice<Command>) {
    self.writes = writes
    end = writes.startIndex
    hashedEnd = end
  }

  mutating func mayChange(_ key: MetadataKey) -> Bool {
    guard end - writes.startIndex >= Self.few else {
      return writes[..<end].contains { $0.onlyWrittenKey ?? key == key }
    }
    if hashed.isEmpty { hashed.reserveCapacity(writes.count) }
    for write in writes[hashedEnd..<end] { hashed.insert(write.onlyWrittenKey) }
    hashedEnd = end
    return hashed.contains(key) || hashed.contains(nil)
  }
}

extension Command {
  fileprivate var onlyWrittenKey: MetadataKey? {
    guard case .writes(let write) = keys, case .key(let key) = write.span else { return nil }
    return key
  }
}
