import AionCatalog
import AionModel

/// The answer to a host, before its assignments are looked up.
///
/// The `Elector`, which runs the elections of all shards, handles the heartbeats of all hosts one
/// at a time. Say that a host has restarted, and needs the assignments of 3,000 shards. Looking
/// those up within its turn would make every other heartbeat wait. So the elector only notes which
/// shards the answer is about, beside an immutable copy of the catalog, and the caller completes
/// the draft while the elector goes on. All assignments of one answer are therefore of one version,
/// however long that takes.
package struct AnswerDraft: Sendable {
  enum Shards: Sendable {
    case all(ShardSet)
    case changed([ShardKey: LogIndex])
  }

  package var answer: HostAnswer
  private var rest: Rest?

  /// A class, because a draft is passed on often.
  private final class Rest: Sendable {
    let shards: Shards
    let stored: [HeldCopy]
    let node: NodeID
    let state: ClusterSnapshot

    init(_ shards: Shards, _ stored: [HeldCopy], _ node: NodeID, _ state: ClusterSnapshot) {
      self.shards = shards
      self.stored = stored
      self.node = node
      self.state = state
    }
  }

  /// One that has no assignments.
  init(_ answer: HostAnswer) { self.answer = answer }

  /// - Parameter stored: The copies that the host has listed.
  init(
    _ answer: HostAnswer, of shards: Shards, _ stored: [HeldCopy], on node: NodeID,
    in state: ClusterSnapshot
  ) {
    self.answer = answer
    rest = Rest(shards, stored, node, state)
  }

  /// Whether completing it takes more than about a millisecond. All hosts may need all their
  /// assignments at the same time, so such an answer may take only an eighth of that.
  package var isLarge: Bool {
    guard let rest else { return false }
    return switch rest.shards {
    case .all(let keys): keys.count + rest.stored.count > 16
    case .changed(let keys): keys.count + rest.stored.count > 128
    }
  }

  package func completed() -> HostAnswer {
    guard let rest else { return answer }
    return completed(with: rest.shards, rest.stored, on: rest.node, in: rest.state)
  }

  private func completed(
    with shards: Shards, _ stored: [HeldCopy], on node: NodeID, in state: ClusterSnapshot
  ) -> HostAnswer {
    var answer = answer
    let parked = state.parkedOrphans(on: node)
    let keys =
      switch shards {
      case .all(let own):
        parked.isEmpty ? Array(own.keys) : Set(own.keys).union(parked.keys).sorted()
      case .changed(let own): own.keys.sorted()
      }
    for key in keys {
      if let assignment = state.assignment(of: key, on: node) ?? parked[key]
        ?? state.parkedReplica(of: key, on: node)
      {
        answer.assignments.append(assignment)
      } else if !state.assignedNodes(of: key).contains(node) {
        answer.removed.append(key)
      }
    }
    for copy in stored {
      switch state.standing(of: copy, on: node) {
      case .garbage: answer.deletions[copy.shard] = copy.version
      case .assigned: break
      case .waiting where state.table(copy.shard.table) != nil: break
      case .waiting, .orphan: answer.stops?.append(copy.shard)
      }
    }
    return answer
  }
}
