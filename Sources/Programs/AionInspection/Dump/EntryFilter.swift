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
  package var role: String?
  /// A part of the author's role, credential or address, in any letter case.
  package var author: String?

  package init() {}

  /// Whether only commands can pass, so that other entries are skipped.
  var looksAtCommands: Bool {
    !kinds.isEmpty || database != nil || node != nil || shards != nil || role != nil
      || author != nil
  }

  func accepts(_ time: WallTime) -> Bool {
    (since.map { time >= $0 } ?? true) && (until.map { time <= $0 } ?? true)
  }

  func accepts(kind: String) -> Bool {
    (kinds.isEmpty || kinds.contains(kind)) && database == nil && node == nil && shards == nil
      && role == nil && author == nil
  }

  /// - Parameter leavesNode: Whether the batch proposes to take a replica off `node`.
  func accepts(_ batch: CommandBatch, leavesNode: Bool) -> Bool {
    guard looksAtCommands else { return true }
    if let author {
      let written = batch.origin?.author?.description.asciiLowercased ?? ""
      guard written.contains(author.asciiLowercased) else { return false }
    }
    return batch.commands.contains { command in
      (kinds.isEmpty || kinds.contains(command.kind))
        && (database.map { command.concerns($0) } ?? true)
        && (node.map { command.concerns($0) || (leavesNode && command.subjects.mayRemoveReplica) }
          ?? true)
        && (shards.map { $0.contains { command.concerns($0) } } ?? true)
        && (role.map { command.concerns(ClusterRoleDescriptor.self, named: $0) } ?? true)
    }
  }
}
