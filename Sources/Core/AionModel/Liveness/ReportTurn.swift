/// The place of a heartbeat's progress among the reports of its agent.
package struct ReportTurn: Hashable, Sendable {
  /// Counts the reports of one agent, so that a late one is not taken for lost data; 0 if the agent
  /// does not count them.
  package var report: UInt64
  /// Which of the report's heartbeats this is, from 0.
  package var index: Int
  /// The number of heartbeats that carry the report.
  package var count: Int

  /// The maximum of `count`.
  package static let limit = 256

  package init(report: UInt64 = 0, index: Int = 0, count: Int = 1) {
    self.report = report
    self.index = index
    self.count = count
  }
}

/// Numbers the reports of an agent, and divides each into heartbeats.
package struct ReportCounter: Sendable {
  /// The number of the newest report.
  package private(set) var newest: UInt64 = 0
  private var last = NodeProgress()

  package init() {}

  /// - Parameter askedAfter: The value of `newest` before the engine was asked for `progress`. If
  ///   another report was made meanwhile, either may be the older one, so the higher positions
  ///   count.
  package mutating func turns(
    of progress: NodeProgress, askedAfter: UInt64
  ) -> [(turn: ReportTurn, progress: NodeProgress)] {
    var progress = progress
    if askedAfter != newest {
      progress.applied = progress.applied.map { max($0, last.applied ?? $0) }
      for (shard, other) in last.shards where other > progress.shards[shard] ?? other {
        progress.shards[shard] = other
      }
    }
    newest += 1
    last = progress
    let limit = NodeProgress.shardLimit
    guard progress.shards.count > limit else { return [(ReportTurn(report: newest), progress)] }
    let shards = progress.shards.sorted { $0.key < $1.key }
    let count = min((shards.count + limit - 1) / limit, ReportTurn.limit)
    // A leader of an earlier release keeps only the last heartbeat, and knows only the lowest keys.
    return (0..<count).reversed().map { index in
      let part = shards.dropFirst(index * limit).prefix(limit).map { ($0.key, $0.value) }
      return (
        ReportTurn(report: newest, index: index, count: count),
        NodeProgress(applied: progress.applied, shards: Dictionary(uniqueKeysWithValues: part))
      )
    }
  }
}
