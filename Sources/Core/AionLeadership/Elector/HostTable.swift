import AionCatalog
import AionModel

/// What each host has been told, and what it has said about itself.
///
/// Invariants: every assignment that has changed since a host's `known` version is in its
/// `changed`, unless that version is below its `floor`. Neither version passes the catalog's.
/// The end of a lease and the round only rise.
struct HostTable: Sendable {
  typealias Instant = Elector.Instant

  private(set) var nodes: [NodeID: TrackedNode] = [:]
  /// A host that hears of a new round reports again.
  private(set) var round: UInt64
  /// The version of the first state that was followed.
  private(set) var firstVersion = LogIndex.zero
  /// A list of copies from before this round may have only the orphans.
  private var listRound: UInt64
  /// The nodes with news since `takeWoken`.
  private var woken: Set<NodeID> = []
  /// Lists of copies that are no longer needed. After a restore all hosts give theirs up at once,
  /// and freeing them would hold up the heartbeats for half a second. So each tick frees one.
  private var discarded: [NodeID: [HeldCopy]] = [:]

  init(round: UInt64) {
    self.round = round
    listRound = round
  }

  mutating func wake(_ node: NodeID) { woken.insert(node) }
  mutating func takeWoken() -> [NodeID] { exchange(&woken, with: []).sorted() }
  mutating func beginRound() { round += 1 }
  mutating func freeList() { _ = discarded.popFirst() }

  mutating func noteSlowness(of node: NodeID, at now: Instant) {
    nodes[node]?.health.lastSlow = now
  }

  mutating func noteIncident(on node: NodeID, at now: Instant) {
    nodes[node]?.health.noteIncident(at: now)
  }

  func checkInvariants(at version: LogIndex) {
    precondition(listRound <= round, "the lists' round \(listRound) passed \(round)")
    for (id, node) in nodes {
      let known = node.process?.known ?? .zero
      precondition(known <= version, "version \(known) of \(id) passed \(version)")
      precondition(node.floor <= version, "floor \(node.floor) passed \(version)")
    }
  }
}

// MARK: - The catalog

extension HostTable {
  mutating func begin(with state: ClusterSnapshot) {
    firstVersion = state.applied
    for (node, _) in state.hostRecords.elements {
      nodes[node] = TrackedNode(floor: state.assignmentVersion(of: node))
    }
  }

  mutating func addIfUnknown(_ node: NodeID, at version: LogIndex) {
    if !nodes.keys.contains(node) { nodes[node] = TrackedNode(floor: version) }
  }

  mutating func noteChange(of key: ShardKey, on node: NodeID, at version: LogIndex) {
    nodes[node, default: TrackedNode(floor: version)].changed[key] = version
    woken.insert(node)
  }

  /// Every host gets all its assignments.
  mutating func outdateAll(at version: LogIndex) {
    woken.formUnion(nodes.keys)
    for node in nodes.keys { nodes[node]?.floor = version }
  }

  /// For a node whose records have changed.
  mutating func follow(
    _ node: NodeID, from old: ClusterSnapshot, to new: ClusterSnapshot, at now: Instant
  ) {
    woken.insert(node)
    if old.hostProcess(of: node) != new.hostProcess(of: node) {
      nodes[node]?.floor = new.applied
      nodes[node]?.changed = [:]
    }
    if old.host(of: node)?.details.listed != new.host(of: node)?.details.listed {
      nodes[node]?.floor = new.applied
    }
    if old.host(of: node)?.disk != new.host(of: node)?.disk { nodes[node]?.diskSeen = now }
  }

  /// For each stage of a restore.
  mutating func followRestore(from old: ClusterSnapshot, to new: ClusterSnapshot) {
    outdateAll(at: new.applied)
    if !new.awaitsConfirmation {
      for node in nodes.keys { nodes[node]?.process?.interimReports = [:] }
    }
    guard !old.awaitsConfirmation else { return askForFinalLists(in: new) }
    round += 1
    listRound = round
    for node in nodes.keys { nodes[node]?.process?.stored = nil }
  }
}

// MARK: - Requests

extension HostTable {
  /// What a request means for the other parts of the elector.
  struct Contact {
    var continuesRestartLoop = false
    var hasTakenAssignments = false
    var hasNewestReports = false
    var beginsToLeave = false
    var listedCopies: [HeldCopy]?
    var concernsFormerLeaders = false
  }

  mutating func note(
    _ request: HostRequest, as registration: Registration, in state: ClusterSnapshot,
    isStopping: Bool, arrival: Instant, now: Instant
  ) -> Contact {
    let node = request.node
    let end = arrival + request.heartbeat.timeToLive.duration
    var tracked = nodes.removeValue(forKey: node) ?? TrackedNode(floor: state.applied)
    // An earlier leader may have given it a version that this one has skipped.
    if tracked.process == nil, request.known > firstVersion {
      tracked.floor = max(tracked.floor, state.assignmentVersion(of: node))
    }
    tracked.firstAnswer = tracked.firstAnswer ?? state.applied
    // An earlier stamp may be from another cluster.
    if let stamp = request.inventory?.stamp, Registration(at: stamp.registration) == registration {
      tracked.stamps[request.disk] = max(stamp, tracked.stamps[request.disk] ?? stamp)
    }
    tracked.formerLeaseEnd = tracked.leaseEnd(before: registration)
    let isNew = tracked.process?.registration != registration
    var process = tracked.process(for: request, as: registration, leaseEnd: end, at: now)
    var contact = Contact(continuesRestartLoop: isNew && tracked.health.restartLoopStart != nil)
    process.hasReservedStop = isStopping
    process.leaseEnd = max(process.leaseEnd, end)
    if tracked.noteRelapse(of: &process, in: request, arrival: arrival) { woken.insert(node) }
    // A version of a group that a restore has replaced is below all of this one.
    if request.known > process.known, request.known <= state.applied {
      contact.hasTakenAssignments = true
      process.known = request.known
      process.knownSince = now
      tracked.changed = tracked.changed.filter { $0.value > request.known }
    }
    contact.hasNewestReports = !request.waits && request.sequence > process.sequence
    if contact.hasNewestReports { process.sequence = request.sequence }
    if request.isLeaving { contact.beginsToLeave = !exchange(&process.isLeaving, with: true) }
    contact.listedCopies = process.noteCopies(of: request, inRounds: listRound...round)
    let listed = process.stored ?? []
    process.noteTidiness(by: request, in: state)
    if !listed.isEmpty, process.stored?.isEmpty == true { discarded[node] = listed }
    if state.awaitsConfirmation {
      contact.concernsFormerLeaders = process.noteInterimReports(in: request)
    }
    askForNewList(ifOutdatedBy: request, of: &process, in: state)
    tracked.process = process
    nodes[node] = tracked
    return contact
  }

  /// A basic host lists its copies once in a round, and goes on creating those that the
  /// old group has assigned. Its report about such a copy begins another round, once.
  private mutating func askForNewList(
    ifOutdatedBy request: HostRequest, of process: inout TrackedNode.Process,
    in state: ClusterSnapshot
  ) {
    guard state.awaitsConfirmation, request.inventory == nil, let stored = process.stored else {
      return
    }
    var new = Set(request.reports.lazy.filter { $0.position ?? .zero > .zero }.map(\.shard))
    guard !new.isEmpty else { return }
    new.subtract(stored.lazy.filter { $0.position > .zero }.map(\.shard))
    guard !new.isSubset(of: process.relisted) else { return }
    process.relisted.formUnion(new)
    process.stored = nil
    round += 1
    woken.insert(request.node)
  }

  /// A basic host keeps only the copies that get an assignment. It may have created some
  /// while the restore waited for an operator, so it lists them again after the confirmation.
  private mutating func askForFinalLists(in state: ClusterSnapshot) {
    let asked = nodes.keys.filter(state.needsList)
    guard !state.awaitsConfirmation, !asked.isEmpty else { return }
    for node in asked { nodes[node]?.process?.stored = nil }
    round += 1
  }
}

extension TrackedNode.Process {
  /// - Returns: The request's list of copies, if it counts.
  fileprivate mutating func noteCopies(
    of request: HostRequest, inRounds rounds: ClosedRange<UInt64>
  ) -> [HeldCopy]? {
    traits = request.traits
    keepsLocalCopies = request.keepsLocalCopies
    longestLease = [longestLease, request.inventory?.mark?.longestLease].compactMap(\.self).max()
    guard let listed = request.stored, request.sequence >= sequence,
      request.inventory == nil || rounds.contains(request.round)
    else { return nil }
    stored = listed
    return listed
  }

  fileprivate mutating func noteTidiness(by request: HostRequest, in state: ClusterSnapshot) {
    guard let unassigned = request.inventory?.unassigned else { return tidied = known }
    guard !state.awaitsConfirmation, request.known > state.cluster.restored,
      request.sequence >= sequence
    else { return }
    if unassigned == 0 { stored = [] }
    guard !state.purgeRecords.isEmpty, let stored, stored.count == unassigned,
      !stored.contains(where: { state.standing(of: $0, on: request.node) == .garbage })
    else { return }
    tidied = max(tidied, request.known)
  }

  /// The catalog may not place these shards on the node, so they are not tracked.
  ///
  /// - Returns: Whether the request has news about them.
  fileprivate mutating func noteInterimReports(in request: HostRequest) -> Bool {
    guard request.sequence >= sequence else { return false }
    var hasNews = request.stored != nil
    for report in request.reports where !report.hasSameHealth(as: interimReports[report.shard]) {
      interimReports[report.shard] = report
      hasNews = true
    }
    return hasNews
  }
}
