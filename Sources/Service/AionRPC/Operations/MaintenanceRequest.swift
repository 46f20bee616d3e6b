package import AionCatalog
package import AionModel

/// Asks the leader for one pass of maintenance over the shards of a database, by the policy that
/// its server is configured with (aion.v1.Maintenance).
///
/// It is sent in place of an `Operation`.
package struct MaintenanceRequest: Hashable, Sendable {
  package var database: DatabaseID
  /// Whether the pass runs on a copy of the state, to see its plans only.
  package var isDryRun: Bool
  /// The client's reason, which the log records beside those of the planners.
  package var cause: String?
  /// The client, as the server identified it. It is never sent.
  package internal(set) var author: ChangeOrigin.Author?
  /// The nodes whose replicas the client declares caught up.
  package var caughtUpNodes: [NodeID] = []
  /// Whether the pass removes all learners that no shard needs, not only the leader's own.
  package var dropsLearners = false
  /// Whether the pass does nothing but remove learners.
  package var onlyRemoves = false

  var hasOptions: Bool { !caughtUpNodes.isEmpty || dropsLearners || onlyRemoves }

  package init(database: DatabaseID, isDryRun: Bool) {
    self.database = database
    self.isDryRun = isDryRun
  }

  /// The role that a client needs for this.
  package var neededRole: ClientRole { isDryRun ? .reader : .writer }
}

/// One plan of a maintenance pass, with its outcome (aion.v1.MaintenancePage.Step).
public struct MaintenanceStep: Hashable, Sendable, Codable {
  /// The step of the pass: `promote`, `repair`, `remove`, `move` or `lead`.
  public var kind: String
  /// The shard, the change and its reason, in words.
  public var plan: String
  /// The outcome in words; `planned` in a dry run.
  public var status: String

  package init(kind: String, plan: String, status: String) {
    self.kind = kind
    self.plan = plan
    self.status = status
  }
}
