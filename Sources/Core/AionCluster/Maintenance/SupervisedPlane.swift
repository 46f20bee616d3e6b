package import AionCatalog
package import AionModel
package import AionPlacement

/// What a `SupervisorRuntime` needs of the control plane that it looks after, for one leadership.
package protocol SupervisedPlane: Sendable {
  /// Whether the leadership has ended.
  var isOver: Bool { get }
  /// Nil if kept tables never expire.
  var wallTime: WallTime? { get }
  /// Where jobs on many shards run; nil for Swift's own threads.
  var jobExecutor: (any TaskExecutor)? { get }

  func snapshot() -> ClusterSnapshot
  /// Confirms the leadership, and that the state has every write acknowledged before the call.
  func confirm() async throws(ClusterError)
  func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied
  func waitForEntry(at index: LogIndex) async throws(ClusterError)

  func record(_ event: Supervisor.Event)
  func log(_ event: PlaneEvent)
}

extension PlaneEvent {
  /// A proposal of the supervisor has failed.
  package init(uncommitted batch: CommandBatch, _ error: ClusterError) {
    let first = batch.commands.first.map { "\($0)" } ?? ""
    self.init(
      .warning, "a decision about nodes or shards was not committed",
      ["count": "\(batch.commands.count)", "first": first, "reason": error.message])
  }
}
