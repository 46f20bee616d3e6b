import AionCatalog
import AionModel

extension ReferenceCluster {
  mutating func applyToTransactions(
    _ command: Command, at index: UInt64
  ) throws(ClusterError) -> CommandOutcome {
    switch command {
    case .beginTxn(let scope):
      if case .readOnlyMultiShard = scope { try check(scope.shards) }
      if case .multiShardWrite = scope { try check(scope.shards) }
      lastTxn += 1
      txns.append(TxnRecord(id: TxnID(lastTxn), scope: scope))
      return .began(TxnID(lastTxn))
    case .allocateReadSnapshot(let shards):
      try check(shards)
      return .allocated(SnapshotTimestamp(index))
    case .prepareTxn(let id, let participants): try prepare(id, participants)
    case .decideTxn(let id, let decision):
      let place = try place(of: id)
      let asked: TxnRecordStatus = decision == .commit ? .committed : .aborted
      if let decided = txns[place].decidedAt, let recorded = txns[place].decision {
        if txns[place].status == asked { return .decided(decided) }
        throw .alreadyDecided(id, recorded: recorded, asked: decision)
      }
      if case .multiShardWrite = txns[place].scope, decision == .commit,
        txns[place].status == .active
      {
        throw .notPrepared(id)
      }
      txns[place].status = asked
      txns[place].decidedAt = SnapshotTimestamp(index)
      return .decided(SnapshotTimestamp(index))
    case .forgetTxn(let id):
      let place = try place(of: id)
      if txns[place].decision == nil { throw .notDecided(id) }
      txns.remove(at: place)
      extras.starts[id] = nil
    case .openSession:
      lastSession += 1
      return open(SessionID(lastSession), at: index)
    case .openRandomSession(let id):
      if featureLevel < 6 { throw .needsFeatureLevel(6, current: featureLevel) }
      if id.rawValue >> 63 == 0 || sessions.contains(where: { $0.id == id }) {
        throw Refusals.invalidArgument("session \(id) is no new random id; use openSession")
      }
      return open(id, at: index)
    case .closeSession(let id): sessions.removeAll { $0.id == id }
    case .raiseFeatureLevel(let level): if level > featureLevel { featureLevel = level }
    case .check(let condition):
      let level: FeatureLevel = if case .range = condition.fact { 6 } else { 5 }
      if featureLevel < level { throw .needsFeatureLevel(level, current: featureLevel) }
      try check(condition)
    case .deleteMetadataPrefix(let prefix, let database):
      if featureLevel < 5 { throw .needsFeatureLevel(5, current: featureLevel) }
      if prefix.isEmpty { throw Refusals.invalidArgument("the prefix is empty") }
      if database != 0 { _ = try place(of: database) }
      extras.metadata.removeAll { $0.database == database && $0.key.starts(with: prefix) }
    case .setMetadataRoom(let room):
      if featureLevel < 6 { throw .needsFeatureLevel(6, current: featureLevel) }
      try setRoom(room)
    case .dropKeeping, .dropHidingKeys, .undrop, .purge, .barNode:
      try applyToDrops(command, at: index)
    case .putExpiring, .renewMetadata, .expireMetadata, .addToMetadata, .deleteMetadataRange,
      .reserveNumbers, .buildIndex, .dropIndex, .dropUnfinishedIndex:
      return try applyToKeys(command, at: index)
    default:
      if featureLevel < 2 { throw .needsFeatureLevel(2, current: featureLevel) }
      return try applyToTables(command, at: index)
    }
    return .done
  }

  private mutating func setRoom(_ room: ByteCount) throws(ClusterError) {
    if room.bytes > 2 << 30 {
      throw Refusals.invalidArgument("the room for metadata can be 2 GiB at most")
    }
    extras.room = room.bytes
  }

  private mutating func prepare(
    _ id: TxnID, _ participants: [TxnParticipant]
  ) throws(ClusterError) {
    let place = try place(of: id)
    let sorted = participants.sorted { $0.shard < $1.shard }
    let recorded = txns[place].participants
    if txns[place].status != .active {
      let isSame =
        sorted.map(\.shard) == recorded.map(\.shard)
        && zip(sorted, recorded).allSatisfy { $0.leader == nil || $0.leader == $1.leader }
      if txns[place].status == .prepared, isSame { return }
      throw .transactionNotActive(id, txns[place].status)
    }
    let scope = txns[place].scope.shards
    let named = sorted.map(\.shard)
    if let twice = named.first(where: { key in named.filter { $0 == key }.count > 1 }) {
      throw .participantsOutsideScope(id, twice)
    }
    if let stranger = named.first(where: { !scope.contains($0) }) {
      throw .participantsOutsideScope(id, stranger)
    }
    if named.count < scope.count { throw .participantsOutsideScope(id, nil) }
    var led: [TxnParticipant] = []
    for participant in sorted {
      let current = shards.first { $0.key == participant.shard }?.placements
        .first { $0.role == .leader }?.node
      guard let leader = participant.leader ?? current else {
        throw .participantWithoutLeader(id, participant.shard)
      }
      if let current, current != leader {
        throw .staleLeader(participant.shard, claimed: leader, current: current)
      }
      led.append(TxnParticipant(shard: participant.shard, leader: leader))
    }
    txns[place].participants = led
    txns[place].status = .prepared
  }

  private func check(_ shards: [ShardKey]) throws(ClusterError) {
    if shards.isEmpty { throw .invalidScope(.noShards) }
    if let twice = shards.sorted().first(where: { key in shards.filter { $0 == key }.count > 1 }) {
      throw .invalidScope(.duplicateShard(twice))
    }
  }

  private func place(of id: TxnID) throws(ClusterError) -> Int {
    guard let place = txns.firstIndex(where: { $0.id == id }) else {
      throw .unknownTransaction(id)
    }
    return place
  }
}

extension ReferenceCluster {
  fileprivate mutating func open(_ id: SessionID, at index: UInt64) -> CommandOutcome {
    if sessions.count == Limits.sessions {
      let oldest = sessions.min { ($0.lastUsed, $0.id) < ($1.lastUsed, $1.id) }
      sessions.removeAll { $0.id == oldest?.id }
    }
    let place = sessions.lastIndex { $0.id < id }.map { $0 + 1 } ?? 0
    sessions.insert(ReferenceSession(id: id, lastUsed: index), at: place)
    return .opened(id)
  }
}
