import AionLeadership
import AionModel

/// One replica of a shard. The numbers in the comments are those of the engine's promises in
/// EnginePromises.md.
struct StoreReplica: Sendable {
  var copy: ShardCopy
  /// nil after a start, until the host has called.
  private(set) var assignment: ShardAssignment?
  /// The highest epoch that it has been told, or has followed.
  private(set) var epoch = PlacementEpoch.zero
  var leading: StoreLeader?
  /// The number of its last message as a leader. It may lead again in the same epoch.
  private var sent: UInt64 = 0

  init(_ copy: ShardCopy) { self.copy = copy }

  var status: ShardStatus {
    var status = ShardStatus(
      position: copy.last, acknowledged: copy.position(at: copy.applied) ?? .zero)
    status.followers = leading?.positions
    return status
  }

  mutating func assign(_ new: ShardAssignment, _ effects: inout StoreEffects) {
    let old = exchange(&assignment, with: new)
    epoch = max(epoch, new.epoch)
    guard new.duty != .follow, new.epoch == epoch else { return stepDown(&effects) }
    let isNew = leading?.epoch != epoch
    if isNew {
      leading = StoreLeader(epoch: epoch, first: copy.last.offset + 1, number: sent, after: leading)
    }
    leading?.follow(new, from: copy.last.offset, &effects)
    // (4), and the entry that both majorities must have.
    if isNew || !new.nextVoters.isEmpty && new.nextVoters != old?.nextVoters {
      append(.mark(new.range), &effects)
    }
  }

  mutating func stepDown(_ effects: inout StoreEffects) {
    sent = leading?.number ?? sent
    leading.take()?.giveUp(&effects)
  }

  /// - Parameter hasLease: Asked after the request has arrived.
  mutating func submit(
    _ operation: RowOperation, as request: UInt64, hasLease: (PlacementEpoch) -> Bool,
    _ effects: inout StoreEffects
  ) {
    guard let assignment, assignment.duty == .lead, leading != nil,
      assignment.range.contains(Array(operation.key.utf8), by: assignment.routing)
    else { return effects.replies.append((request, .notLeader)) }
    guard case .get(let key) = operation else {
      append(.write(operation), &effects)
      leading?.writes[copy.last.offset] = request
      return
    }
    // (4) and (5)
    if copy.applied >= leading?.first ?? .max, hasLease(epoch) {
      effects.replies.append((request, .value(copy.rows[key])))
    } else {
      leading?.confirm(readOf: key, as: request)
    }
  }

  private mutating func append(_ change: StoreEntry.Change, _ effects: inout StoreEffects) {
    guard let shard = assignment?.shard else { return }
    let entry = StoreEntry(epoch: epoch, change: change)
    effects.records.append(.entries(shard, after: copy.last.offset, [entry]))
    copy.entries.append(entry)
  }

  mutating func receive(_ message: PeerMessage, _ effects: inout StoreEffects) {
    // (1) and (2)
    guard let assignment, message.to == assignment.replica else { return }
    if message.epoch > epoch {
      epoch = message.epoch
      stepDown(&effects)
    }
    switch message.body {
    case .state(let last, let applied):
      guard message.epoch == epoch else { return }
      leading?.note(message, last: last, applied: applied, in: copy)
      return
    case .append(let after, let entries, let acknowledged) where message.epoch == epoch:
      take(entries, after: after, acknowledged: acknowledged, of: message.shard, &effects)
    case .copy(let new) where message.epoch == epoch:
      // A late one must not take back entries that this leader has counted.
      guard copy.last.epoch != epoch || copy.last < new.last else { break }
      copy = new
      effects.records.append(.copy(message.shard, new))
    case .append, .copy: break
    }
    guard let address = assignment.addresses[message.from.node] else { return }
    let answer = PeerMessage(
      shard: message.shard, from: assignment.replica, to: message.from, epoch: epoch,
      // An answer to an earlier leader confirms no read of a later one.
      number: message.epoch == epoch ? message.number : 0,
      body: .state(last: copy.last, applied: status.acknowledged))
    effects.messages.append((address, answer))
  }

  private mutating func take(
    _ entries: [StoreEntry], after: ReplicaPosition, acknowledged: UInt64, of shard: ShardKey,
    _ effects: inout StoreEffects
  ) {
    guard copy.contains(after) else { return }
    var (offset, new) = (after.offset, entries[...])
    while let first = new.first, copy.position(at: offset + 1)?.epoch == first.epoch {
      (offset, new) = (offset + 1, new.dropFirst())
    }
    if !new.isEmpty {
      // Only force or a restore undoes applied entries. The leader then sends its copy.
      guard offset >= copy.applied else { return }
      copy.replaceEntries(after: offset, with: new)
      effects.records.append(.entries(shard, after: offset, Array(new)))
    }
    copy.apply(through: min(acknowledged, after.offset + UInt64(entries.count)))
  }
}
