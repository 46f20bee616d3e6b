// aion.v1.CautionQuery (Docs/schema/aion/v1/operation.proto)
import AionModel
package import AionWire

/// The effects of a command that its author may not have meant, in words. Tools say them first.
package struct CautionQuery: StateQuery {
  package static let name = "cautions"

  private let command: Command

  /// Nil for a command that never has any.
  package init?(_ command: Command) {
    self.command = command
    guard
      mayLeaveOneCopy || command.removedNode != nil || splitShard != nil || reusedTable != nil
        || finalDrop != nil || downNode != nil
    else {
      return nil
    }
  }

  package init(_ question: MessageFields) throws(WireError) {
    var reader = try question.required(1).reader
    var names = NodeNames()
    command = try Command(from: &reader, names: &names)
  }

  package func encode(into writer: inout WireWriter) {
    writer.message(1) { command.encode(into: &$0) }
  }

  package static func encode(_ answer: [String], into writer: inout WireWriter) {
    for line in answer { writer.string(1, line) }
  }

  package static func decodeAnswer(_ answer: MessageFields) throws(WireError) -> [String] {
    try answer.texts(1)
  }

  package func answer(from state: ClusterSnapshot) -> [String] {
    if let finalDrop { return cautions(dropping: finalDrop, from: state) }
    if let downNode {
      return ["node \(downNode) is marked down, until aionctl nodes mark \(downNode) live"]
    }
    var future = ClusterState(state)
    // The leader has not placed the table yet, so the command cannot be tried.
    if let table = reusedTable {
      return [state.kept(.table(table))?.table].compactMap(\.self).map {
        "this purges the rows of the dropped \($0.title), which has the same id"
      }
    }
    guard case .success = future.apply(CommandBatch(command), at: state.applied.next) else {
      return []
    }
    var lines = command.removedNode.map { cautions(removing: $0, from: state) } ?? []
    if mayLeaveOneCopy, case let count = shardsCut(from: state, to: future.snapshot), count > 0 {
      lines.append(
        "this cuts \(count) \(count == 1 ? "shard" : "shards") to one copy; "
          + "one lost disk then loses rows"
      )
    }

    let nodes = splitShard.flatMap(state.hostedShard)?.present.map(\.node) ?? []
    let silent = nodes.filter { state.host(of: $0).map { $0.details.traits.splits == nil } == true }
    if !silent.isEmpty {
      lines.append(
        "the engines on \(silent.listed) are not known to split; if they do not, the rows of the "
          + "new shard are out of reach")
    }
    return lines
  }

  private var placed: (key: ShardKey, placements: [ShardPlacement])? {
    if case .placed(let key, let placements, _)? = command.subjects.replicas {
      (key, placements)
    } else {
      nil
    }
  }

  private var mayLeaveOneCopy: Bool {
    if case .setPolicy(let policy) = command { return policy.voters == 1 }
    if case .attachPolicy = command { return true }
    return placed?.placements.count == 1
  }

  private var splitShard: ShardKey? {
    if case .changeShard(let key, .split, _) = command { return key }
    return if case .splitShard(let key, _) = command { key } else { nil }
  }

  private var downNode: NodeID? {
    if case .upsertNode(let node) = command, !node.isLive { node.id } else { nil }
  }

  private var finalDrop: DropTarget? {
    if case .dropTable(let key) = command { return .table(key) }
    if case .dropDatabase(let id) = command { return .database(id) }
    return if case .dropIdleDatabase(let id) = command { .database(id) } else { nil }
  }

  private func cautions(dropping target: DropTarget, from state: ClusterSnapshot) -> [String] {
    let count = target.table.map { state.run(of: $0).count } ?? state.run(in: target.database).count
    guard count > 0 else { return [] }
    let shards = count == 1 ? "shard" : "\(count) shards"
    return [
      state.withTableNames("the drop of \(target) is final: no undrop brings its \(shards) back")
    ]
  }

  private var reusedTable: TableKey? {
    if case .createTable = command { command.subjects.table } else { nil }
  }

  private func shardsCut(from old: ClusterSnapshot, to new: ClusterSnapshot) -> Int {
    if let placed { return old.shard(placed.key)?.voters.count ?? 0 > 1 ? 1 : 0 }
    guard new.policies().contains(where: { $0.voters == 1 }) else { return 0 }
    return old.shards().count { shard in
      shard.voters.count > 1 && new.policy(of: .table(shard.key.table))?.voters == 1
        && old.policy(of: .table(shard.key.table))?.voters != 1
    }
  }

  private func cautions(removing id: NodeID, from state: ClusterSnapshot) -> [String] {
    var lines: [String] = []
    if command == .removeNode(id), let node = state.node(id), node.isLive, node.registration != nil
    {
      lines.append(
        "node \(id) still runs; if its service starts again, it comes back and gets replicas. "
          + "Disable the service, or use aionctl nodes remove --keep-out")
    }
    if case let count = state.keptShards(on: id).count, count > 0 {
      lines.append("this gives up \(count) copies of dropped tables that \(id) keeps")
    }
    return lines
  }
}
