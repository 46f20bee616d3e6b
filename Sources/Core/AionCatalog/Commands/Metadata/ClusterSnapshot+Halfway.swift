import AionModel

extension ClusterSnapshot {
  /// So many writes of a batch are compared with each other, to see whether one has changed the
  /// index that a later one expects.
  private static var mostComparedWrites: Int { 16 }

  /// False only if it is certain that no command is refused after another has changed the state.
  ///
  /// That is proven for conditions that are followed by writes of metadata, as a transaction makes
  /// them. A condition may fail, because nothing has changed by then. The writes change neither the
  /// feature level, nor the databases, nor the room, so this state answers for all of them.
  package func mayRefuseHalfway(_ commands: [Command]) -> Bool {
    guard featureLevel >= CommandBatch.levels(of: commands).needed else { return true }
    let writes = commands.drop(while: \.isCondition)
    var growth = 0
    for place in writes.indices {
      let target: MetadataTarget
      switch writes[place].keys {
      case .writes(.put(let key, let value, let expected)):
        target = MetadataTarget(key: key, expected: expected)
        let put = PutMetadata(target: target, value: value)
        guard (try? put.checkLengths()) != nil else { return true }
        growth += put.length
      case .writes(.delete(let key, let expected)):
        target = MetadataTarget(key: key, expected: expected)
      case .writes(.deleteAll(let prefix)): target = MetadataTarget(key: prefix, expected: nil)
      case .bookkeeping, .catalog, .reads, .dropsDatabase, .undropsDatabase, .purgesDatabase:
        return true
      }
      guard accepts(target, after: writes[..<place]) else { return true }
    }
    // As if nothing was replaced or deleted.
    return !hasMetadataRoom(for: growth)
  }

  private func accepts(_ target: MetadataTarget, after earlier: ArraySlice<Command>) -> Bool {
    let key = target.key
    guard (try? key.check(as: "key")) != nil, hasMetadata(in: key.database) else { return false }
    guard let expected = target.expected else { return true }
    return earlier.count < Self.mostComparedWrites && !earlier.contains { $0.mayChange(key) }
      && metadataIndex(of: key) == expected
  }
}

extension Command {
  fileprivate func mayChange(_ key: MetadataKey) -> Bool {
    guard case .writes(let write) = keys, case .key(let own) = write.span else { return true }
    return key == own
  }
}
