import AionCatalog
package import AionModel

/// Why a granted shard has lost its leader. The raw value is the label of a metric.
package enum SealCause: String, CaseIterable, Sendable {
  case nodeDown = "node_down"
  case newProcess = "new_process"
  case newDisk = "new_disk"
  case engine
  case stalled
  case asked
  case handOver = "hand_over"
  case force
  case restore
}

/// A committed change of a shard's leadership, for logs and metrics.
package struct ShardEvent: Sendable {
  package enum Kind: Hashable, Sendable {
    case sealed(SealCause)
    case failedOver
    case handedOver
    case elected
    case gaveUp
  }

  package let shard: ShardKey
  package let kind: Kind
  /// The leader after the change; the last one for a seal.
  package let leader: NodeID
  /// The reason of a seal or of giving up; the positions that decided a failover.
  package let reason: String
  /// For a grant: how long this leader of the control plane has seen the shard without one.
  package let pause: Duration
}

extension ShardEvent {
  init(sealedByRestore shard: HostedShard) {
    self.init(
      shard: shard.key, kind: .sealed(.restore), leader: shard.leader.node,
      reason: "the catalog was restored", pause: .zero)
  }
}

/// The step that was last proposed for a shard, with the facts that its command does not store.
struct ProposedStep: Sendable {
  let step: ShardStep
  var sealCause: SealCause?
  var positions: String?
  var refutesStall = false
}

extension Elector {
  /// Events come from the catalog, not from the proposals, because an outdated step does nothing.
  func event(from old: HostedShard, to new: HostedShard, at now: Instant) -> ShardEvent? {
    let tracked = tracker.shards[new.key]
    let proposed = tracked?.proposed.flatMap { $0.step.revision == old.record.revision ? $0 : nil }
    func event(_ kind: ShardEvent.Kind, _ reason: String, pause: Duration = .zero) -> ShardEvent {
      ShardEvent(shard: new.key, kind: kind, leader: new.leader.node, reason: reason, pause: pause)
    }
    if case .sealed(let epoch, let rule) = new.record.stage, epoch != old.record.seal {
      if rule == .survivor { return event(.sealed(.force), "an operator has used force") }
      if case .seal(let reason)? = proposed?.step.action, let cause = proposed?.sealCause {
        return event(.sealed(cause), reason)
      }
      // Otherwise an earlier leader of the control plane has proposed it.
      return state.awaitsConfirmation ? ShardEvent(sealedByRestore: new) : nil
    }
    if new.record.term > old.record.term { return event(.elected, "term \(new.record.term)") }
    if old.record.isWithoutGrant, new.grant != old.grant {
      let pause = now - (tracked?.leaderlessSince ?? now)
      if old.record.seal != nil {
        return event(.failedOver, proposed?.positions ?? "", pause: pause)
      }
      return new.leader.node != old.leader.node || old.record.sibling != nil
        ? event(.handedOver, "from \(old.leader.node)", pause: pause)
        : event(.gaveUp, "the last entries did not arrive in time", pause: pause)
    }
    guard case .cancel(let reason)? = proposed?.step.action, !new.record.isBusy else { return nil }
    return event(.gaveUp, reason)
  }
}
