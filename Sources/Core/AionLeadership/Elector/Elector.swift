package import AionCatalog
public import AionModel

/// Runs the elections of all hosted shards, for one leader of the control plane. Its inputs are the
/// catalog and the requests of hosts; its outputs are their assignments, and commands to propose
/// (Docs/Internals/Decisions/0036-granted-leadership.md).
///
/// It is not replicated, and reads no clock. The states that it is given must not go back.
package struct Elector: Sendable {
  package typealias Instant = ContinuousClock.Instant

  /// The last state that was followed; empty while the cluster has no hosted shard.
  private(set) var state = ClusterSnapshot()
  var nodes: [NodeID: NodeBook] = [:]
  /// Only for shards that are not at rest, or were not a moment ago.
  var books: [ShardKey: ShardBook] = [:]
  /// The shards with news since the last decision.
  var dirty: Set<ShardKey> = []
  /// The nodes whose shards report their positions, ascending.
  var probed: [NodeID] = []
  /// The nodes that someone wants to stop, and until when that is remembered.
  var asked: [NodeID: Instant] = [:]
  var round: UInt64
  /// The nodes with news since `takeWoken`.
  var woken: Set<NodeID> = []
  var lastReview: Instant
  let start: Instant
  let settings: ReplicaPlacementPolicy
  /// Whether the voters or learners of a shard have changed, so that planners may go on.
  package var hasPlacingNews = false

  /// - Parameters:
  ///   - term: Differs for each leadership of the control plane.
  ///   - start: When the leadership began, or later.
  package init(term: UInt64, settings: ReplicaPlacementPolicy, from start: Instant) {
    (self.settings, self.start, lastReview) = (settings, start, start)
    var generator = SplitMix64(seed: term)
    round = generator.next() >> 1
  }

  /// The nodes whose waiting requests should be answered, ascending.
  package mutating func takeWoken() -> [NodeID] {
    defer { woken = [] }
    return woken.sorted()
  }

  package func hasHost(_ node: NodeID) -> Bool { state.hostProcess(of: node) != nil }

  /// Whether `takeCommands` may have something before the next review.
  package var hasNews: Bool { !dirty.isEmpty }
}

// MARK: - The catalog

extension Elector {
  /// Takes time for the records that have changed since the last call.
  package mutating func follow(_ new: ClusterSnapshot, at now: Instant) {
    guard new.applied > state.applied,
      state.applied > .zero || !new.hostRecords.isEmpty || !new.leadershipRecords.isEmpty
    else { return }
    let old = state
    state = new
    guard old.applied > .zero else { return begin(at: now) }
    if old.awaitsConfirmation != new.awaitsConfirmation { woken.formUnion(nodes.keys) }
    guard old.placementEpoch != new.placementEpoch || old.catalogVersion != new.catalogVersion
    else { return }
    for (before, after) in new.differences(of: ShardDescriptor.self, since: old) {
      guard let key = (after ?? before)?.key,
        (after == nil ? old : new).leadership(of: key.table) != .recorded
          || old.leadership(of: key.table) != .recorded
      else { continue }
      if before?.voters.map(\.node) != after?.voters.map(\.node) { hasPlacingNews = true }
      for placement in before?.placements ?? [] {
        touch(key, on: placement.node)
        nodes[placement.node]?.shards.remove(key)
      }
      place(key, at: now)
    }
    for (before, after) in new.differences(of: ShardLeadership.self, since: old) {
      if let key = (after ?? before)?.key { place(key, at: now) }
    }
    for (before, after) in new.differences(of: TableDescriptor.self, since: old) {
      // Shards that existed have become a table, or a restored catalog has repeated a split.
      guard let after, after.leadership != .recorded,
        before == nil && after.routing == .modulo || new.awaitsConfirmation
      else { continue }
      for (key, _) in new.run(of: after.key) { place(key, at: now) }
    }
    followNodes(since: old, at: now)
  }

  private mutating func begin(at now: Instant) {
    let fresh = NodeBook(floor: state.applied)
    for table in state.tables() where table.leadership != .recorded {
      for (key, row) in state.run(of: table.key) {
        for placement in row.shard(key).placements {
          nodes[placement.node, default: fresh].shards.insert(key)
        }
        consider(key, at: now)
      }
    }
  }

  private mutating func followNodes(since old: ClusterSnapshot, at now: Instant) {
    let described = state.differences(of: NodeDescriptor.self, since: old).map { ($1 ?? $0)?.id }
    let hosts = state.differences(of: HostRecord.self, since: old).map { ($1 ?? $0)?.key }
    for node in Set((described + hosts).compactMap(\.self)) {
      woken.insert(node)
      if old.host(of: node)?.stop != state.host(of: node)?.stop { hasPlacingNews = true }
      guard let shards = nodes[node]?.shards else { continue }
      if old.hostProcess(of: node) != state.hostProcess(of: node) {
        nodes[node]?.floor = state.applied
        nodes[node]?.changed = [:]
      }
      let concernsPeers =
        old.node(node)?.rpcEndpoint != state.node(node)?.rpcEndpoint
        || old.host(of: node)?.diskSince != state.host(of: node)?.diskSince
      for key in shards {
        if concernsPeers { place(key, at: now) } else { consider(key, at: now) }
      }
    }
  }

  /// Tells the nodes of a shard that its assignments have changed.
  private mutating func place(_ key: ShardKey, at now: Instant) {
    guard state.leadership(of: key.table) != .recorded, let shard = state.shard(key) else {
      books[key] = nil
      return
    }
    for placement in shard.placements {
      touch(key, on: placement.node)
      nodes[placement.node]?.shards.insert(key)
    }
    consider(key, at: now)
  }

  private mutating func touch(_ key: ShardKey, on node: NodeID) {
    let version = state.applied
    nodes[node, default: NodeBook(floor: version)].changed[key] = version
    woken.insert(node)
  }

  /// Opens a book for a shard that is not at rest.
  mutating func consider(_ key: ShardKey, at now: Instant) {
    guard let shard = state.hostedShard(key), books[key] != nil || needsBook(shard) else { return }
    let revision = shard.record.revision
    if books[key] == nil { books[key] = ShardBook(revision: revision, at: now) }
    if books[key]?.stage.revision != revision { books[key]?.stage = (revision, now) }
    dirty.insert(key)
  }

  func needsBook(_ shard: HostedShard) -> Bool {
    shard.isWatched || shard.record.home != nil
      || shard.kind == .granted && !state.isGranteeRunning(shard)
      || !probed.isEmpty && shard.voters.contains { probed.contains($0.node) }
  }
}

// MARK: - Hosts

extension Elector {
  /// Notes a request that is answered with a lease, and its reports.
  ///
  /// - Parameter arrival: When it arrived. The lease ends a time to live later at most.
  package mutating func hear(
    _ request: HostRequest, as registration: PlacementEpoch, arrival: Instant, now: Instant
  ) {
    let (node, end) = (request.node, arrival + request.heartbeat.timeToLive.duration)
    var book = nodes.removeValue(forKey: node) ?? NodeBook(floor: state.applied)
    book.formerLeaseEnd = book.leaseEnd(before: registration)
    var process =
      book.process.flatMap { $0.registration == registration ? $0 : nil }
      ?? NodeBook.Process(registration: registration, leaseEnd: end)
    process.leaseEnd = max(process.leaseEnd, end)
    // A version of a group that a restore has replaced is below all of this one.
    let hasTaken = request.known > process.known && request.known <= state.applied
    if hasTaken {
      process.known = request.known
      book.changed = book.changed.filter { $0.value > request.known }
    }
    let isNewest = !request.waits && request.sequence > process.sequence
    if isNewest { process.sequence = request.sequence }
    if request.isLeaving, !process.isLeaving { (process.isLeaving, lastReview) = (true, start) }
    process.stored = request.stored ?? process.stored
    book.process = process
    nodes[node] = book
    for report in request.reports where isNewest {
      guard let shard = state.hostedShard(report.shard), shard.replica(on: node) != nil else {
        continue
      }
      books[shard.key, default: ShardBook(revision: shard.record.revision, at: now)].add(
        ShardBook.Heard(node: node, process: registration, report: report),
        isLeader: node == shard.leader.node, at: now)
      dirty.insert(shard.key)
    }
  }

  /// Whether the answer would tell the host something new.
  package func hasNews(for request: HostRequest) -> Bool {
    guard let book = nodes[request.node], request.round == round else { return true }
    guard !state.awaitsConfirmation else { return false }
    return book.process?.known ?? .zero < book.floor || !book.changed.isEmpty
  }

  /// - Parameter heartbeat: The answer to the request's heartbeat.
  package func answer(to request: HostRequest, with heartbeat: HeartbeatAnswer) -> HostAnswer {
    var answer = HostAnswer(heartbeat)
    guard case .live = heartbeat.standing, let book = nodes[request.node] else { return answer }
    (answer.round, answer.probed) = (round, probed)
    answer.awaitsConfirmation = state.awaitsConfirmation
    guard !answer.awaitsConfirmation else { return answer }
    // Another process may have registered while the request waited. Its grants are not for this
    // one.
    guard let process = book.process, process.registration == heartbeat.registration,
      state.hostProcess(of: request.node) == process.registration
    else { return answer }
    answer.version = state.applied
    answer.since = process.known < book.floor ? nil : process.known
    for key in answer.since == nil ? book.shards.sorted() : book.changed.keys.sorted() {
      if let assignment = state.assignment(of: key, on: request.node) {
        answer.assignments.append(assignment)
      } else {
        answer.removed.append(key)
      }
    }
    return answer
  }
}

extension Refusals {
  /// The engine's directory has copies of shards, and the catalog does not know it for this node.
  public static let foreignDisk = NamedRefusal("ZA019") { (node: NodeID) in
    "the directory of node \(node) has replicas that this cluster does not know for it; check the "
      + "node's name and the control plane's address, or start with an empty directory"
  }
}

extension HostRequest {
  /// A host drops each copy for which it has no assignment. So a catalog that is not its own must
  /// never give it any.
  package func checkDisk(in state: ClusterSnapshot) throws(ClusterError) {
    let host = state.host(of: node)
    guard
      !bringsReplicas || state.awaitsConfirmation || [host?.disk, host?.formerDisk].contains(disk)
    else { throw Refusals.foreignDisk(node) }
  }
}
