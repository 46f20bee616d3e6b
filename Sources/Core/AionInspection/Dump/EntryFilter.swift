package import AionCatalog
package import AionModel
import AionRaft

/// Conditions for entries. Conditions that are nil or empty accept every entry.
package struct EntryFilter: Sendable {
  package var since: WallTime?
  package var until: WallTime?
  /// Names of `Command.kinds`, and `configuration`, `empty` and `undecodable`.
  package var kinds: Set<String> = []
  package var database: DatabaseSubject?
  package var node: NodeID?
  /// An entry passes if it concerns at least one of them.
  package var shards: [ShardKey]?
  package var tables: [TableKey]?
  package var role: String?
  package var policy: String?
  /// A part of the author's role, credential or address, in any letter case.
  package var author: String?

  package init() {}

  /// Whether only commands can pass, so that other entries are skipped.
  var looksAtCommands: Bool { !kinds.isEmpty || hasSubject }

  /// Whether an entry may pass because of a table, a shard or a replica that it does not name.
  var followsShards: Bool { node != nil || shards != nil || tables != nil }

  private var hasSubject: Bool {
    followsShards || database != nil || role != nil || policy != nil || author != nil
  }

  func accepts(_ time: WallTime) -> Bool {
    (since.map { time >= $0 } ?? true) && (until.map { time <= $0 } ?? true)
  }

  func accepts(kind: String) -> Bool { (kinds.isEmpty || kinds.contains(kind)) && !hasSubject }

  func accepts(_ batch: CommandBatch, _ implied: ImpliedSubjects) -> Bool {
    guard looksAtCommands else { return true }
    if let author {
      let written = batch.origin?.author?.description.asciiLowercased ?? ""
      guard written.contains(author.asciiLowercased) else { return false }
    }
    return batch.commands.enumerated().contains { place, command in
      accepts(command, implied.outcome?.ofCommand(at: place), impliesNode: implied.hasNode)
    }
  }

  private func accepts(_ command: Command, _ outcome: CommandOutcome?, impliesNode: Bool) -> Bool {
    if !kinds.isEmpty, !kinds.contains(command.kind) { return false }
    if let database, !command.concerns(database) { return false }
    if let node, !command.concerns(node), !(impliesNode && command.subjects.mayChangeUnnamedNode) {
      return false
    }
    if let shards, !shards.contains(where: { command.concerns($0, outcome: outcome) }) {
      return false
    }
    if let tables, !tables.contains(where: { command.concerns($0, outcome: outcome) }) {
      return false
    }
    if let role, !command.concerns(ClusterRoleDescriptor.self, named: role) { return false }
    return policy.map { command.concerns(PlacementPolicy.self, named: $0) } ?? true
  }
}
