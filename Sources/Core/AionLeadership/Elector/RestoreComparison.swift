package import AionModel

/// How the copies of the hosts differ from a catalog that was restored.
package struct RestoreComparison: Hashable, Sendable {
  package enum Stage: UInt8, Sendable {
    case notRestored = 1
    case unconfirmed = 2
    case confirmed = 3
  }

  /// The nodes with copies of a shard, and the newest epoch among them.
  package struct Holders: Hashable, Sendable {
    package let nodes: [NodeID]
    package let epoch: PlacementEpoch

    package init(_ nodes: [NodeID], at epoch: PlacementEpoch) {
      self.nodes = nodes
      self.epoch = epoch
    }
  }

  /// What the confirmation means for the clients of a granted shard.
  package enum Fate: UInt8, CaseIterable, Sendable {
    case stops = 1
    case goesOn = 2
    case failsOver = 3
  }

  package enum Finding: Hashable, Sendable {
    /// Its host has not listed its copies.
    case missingNode(NodeID)
    /// A missing node that the backup has as marked down, so that its host is refused.
    case markedDown(NodeID)
    /// The catalog does not have it. Confirming drops its copies.
    case unknownShard(ShardKey)
    case split(ShardKey, at: [UInt8])
    case notHeld(ShardKey)
    case changed(ShardKey, now: Holders, inBackup: Holders)
    /// It is not granted until these nodes bring their copies; none if no node is known to have
    /// one.
    case waiting(ShardKey, for: [NodeID])
    /// It cannot be adopted, and its copies are kept.
    case orphan(ShardKey)
    case newTable(TableKey, name: String)
    /// It is dropped in the backup, and was brought back since.
    case undropped(TableKey)
    case dropped(TableKey)
    /// A newer table has its id.
    case disowned(TableKey)
    case renamed(TableKey, name: String)
    case renamedDatabase(DatabaseID, name: String)
    /// What force does to a shard that waits. The furthest holder is the first.
    case forcing(ShardKey, holders: [NodeID], leftOut: [NodeID])
    case consequence(Fate, shards: Int)
  }

  private static let findingLimit = 1_000

  package var stage: Stage
  /// The worst first.
  package let findings: [Finding]
  /// The number of further findings.
  package let omitted: Int

  package init(_ stage: Stage, findings: [Finding] = [], omitted: Int = 0) {
    self.stage = stage
    self.findings = Array(findings.prefix(Self.findingLimit))
    self.omitted = omitted + (findings.count - self.findings.count)
  }

  /// For people: the findings, the number of omitted ones if there are any, and the stage.
  package var lines: [String] {
    let awaited = awaitedNodes
    return findings.map { line(of: $0, awaiting: awaited) } + closingLines
  }

  package var closingLines: [String] {
    let last =
      switch stage {
      case .notRestored: "no restore waits for its confirmation"
      case .unconfirmed: "the restore is not confirmed yet; add --apply"
      case .confirmed: "the restore is confirmed"
      }
    return (omitted > 0 ? ["and \(omitted) more"] : []) + [last]
  }

  /// The nodes that shards wait for; nil if the findings do not show all of them.
  package var awaitedNodes: Set<NodeID>? {
    var nodes: Set<NodeID> = []
    var isComplete = false
    for finding in findings {
      // Only a survey that can adopt has consequences, and only it says what a shard waits for.
      if case .consequence = finding { isComplete = omitted == 0 }
      guard case .waiting(_, let awaited) = finding else { continue }
      guard !awaited.isEmpty else { return nil }
      nodes.formUnion(awaited)
    }
    return isComplete ? nodes : nil
  }

  package func line(of finding: Finding, awaiting awaited: Set<NodeID>?) -> String {
    guard case .missingNode(let node) = finding, awaited?.contains(node) == false else {
      return finding.line
    }
    return "node \(node) has not told its replicas, but no known shard needs it; start it, or "
      + "remove it again if it was removed since the backup"
  }
}

extension RestoreComparison.Finding {
  package var line: String {
    switch self {
    case .missingNode(let node):
      "node \(node) has not told its replicas; it may have the newest writes"
    case .markedDown(let node):
      "node \(node) is marked down in the backup; if it runs: aionctl nodes mark \(node) live"
    case .unknownShard(let key):
      "shard \(key) is not in the backup; confirming drops its replicas, unless you run "
        + "aionctl upgrade --apply first"
    case .waiting(let key, []):
      "shard \(key) waits, because no node has a copy; first start every node that may have one. "
        + "Only then drop its table, or force"
    case .waiting(let key, let nodes):
      "shard \(key) waits for the copies of \(nodes.names); force may lose writes"
    case .orphan(let key): "shard \(key) cannot be adopted; its copies are kept as orphans"
    case .newTable(let key, let name):
      "table \(key) is newer than the backup, and is adopted as \(name), without its definition, "
        + "policy and metadata; it does not move until you attach or detach a policy"
    case .undropped(let key): "table \(key) was brought back since the backup, and is so again"
    case .dropped(let key): "table \(key) was dropped since the backup, and is kept until a purge"
    case .disowned(let key):
      "table \(key) of the backup gives its id to a newer one; any copies of it stay as orphans"
    case .renamed(let key, let name): "table \(key) is renamed to \(name)"
    case .renamedDatabase(let id, let name): "database \(id) is renamed to \(name)"
    case .forcing(let key, let holders, let leftOut):
      "with force, shard \(key) "
        + (holders.isEmpty
          ? "begins empty" : "goes on from the furthest copy among \(holders.names)")
        + (holders.count > 1 ? ", which overwrites the others" : "")
        + (leftOut.isEmpty ? "" : "; any copies on \(leftOut.names) are left out")
        + (leftOut.isEmpty ? "" : ", and overwritten if the shard moves there")
    case .consequence(let fate, let count):
      "\(count) \(count == 1 ? "shard" : "shards") will \(fate.words)"
    case .split(let key, let start): "shard \(key) was split off at 0x\(start.hexadecimal)"
    case .notHeld(let key): "shard \(key) is held by no node"
    case .changed(let key, let now, let backup):
      "shard \(key) is held by \(now.nodes.names) at epoch \(now.epoch); the backup has "
        + "\(backup.nodes.names) at \(backup.epoch)"
    }
  }
}

extension RestoreComparison.Fate {
  fileprivate var words: String {
    switch self {
    case .stops: "stop, or stay stopped, until adopted"
    case .goesOn: "go on under the old leader until adopted, without lease or failover"
    case .failsOver: "fail over, and pause for the longest TTL"
    }
  }
}

extension [NodeID] {
  /// Such as "a, b".
  package var names: String { map(\.name).joined(separator: ", ") }
}
