import AionModel

/// Who may propose a command. The leader checks that before it enters the log.
package enum Proposer {
  case client
  /// It changes a database or a table, whose names a restored catalog may have wrong.
  case clientOnceConfirmed
  /// It is safe only after reports of hosts, which a client does not have.
  case leader

  static func ofMetadata(in database: DatabaseID) -> Self {
    database == .cluster ? .client : .clientOnceConfirmed
  }
}

/// An effect that the author of a command may not have meant. Whether it has that effect depends on
/// the state.
enum Hazard {
  case databaseName(String, of: DatabaseID?)
  case template(String)
  case nodeAddress(NodeDescriptor)
  case attributes([NodeAttributeConstraint], of: NodeID)
  case unmetPolicy(PlacementPolicy)
  case heldDown(NodeID)
  case finalDrop(DropTarget)
  case reusedTable(TableKey)
  case shadowedTables(in: DatabaseID)
  case returningDatabase(DatabaseID)
  case oneCopy(ShardKey)
  case oneCopyByPolicy
  case split(ShardKey)
  case removal(NodeID, mayReturn: Bool)
  case lostVoters(on: NodeID)
  case force(ShardKey)
  case rebuild(ShardKey, on: NodeID, isForced: Bool)

  /// What its review reads.
  enum Reach: Int {
    case fewRecords = 0
    case allNames = 1
    case allShards = 16
  }

  var review: (reach: Reach, needsReports: Bool) {
    switch self {
    case .heldDown, .finalDrop, .reusedTable, .returningDatabase, .oneCopy, .split, .template:
      (.fewRecords, false)
    case .databaseName, .nodeAddress, .attributes, .unmetPolicy, .shadowedTables:
      (.allNames, false)
    case .oneCopyByPolicy: (.allShards, false)
    case .removal: (.allShards, true)
    // All nodes that a batch marks down share one look at the shards.
    case .lostVoters, .force, .rebuild: (.fewRecords, true)
    }
  }
}

extension Command {
  package var proposer: Proposer { value(of: Proposers.self) }
  var hazards: [Hazard] { value(of: Hazards.self) }

  /// False if no review would find more than the catalog's own refusal, so that a door need not
  /// ask.
  package var needsReview: Bool {
    hazards.contains { hazard in
      guard case .databaseName(let name, _) = hazard else { return true }
      return name.contains { !$0.isASCII || $0.isWhitespace }
    }
  }

  /// Whether the reports of hosts make its review better.
  package var needsReports: Bool { hazards.contains(where: \.review.needsReports) }

  private enum Proposers: CommandVisitor {
    static func visit(_ command: some CatalogCommand, _: inout Void) -> Proposer {
      command.proposer
    }
  }

  private enum Hazards: CommandVisitor {
    static func visit(_ command: some CatalogCommand, _: inout Void) -> [Hazard] { command.hazards }
  }
}
