import AionCatalog
import AionModel

/// One node, as one leader of the control plane knows it.
struct TrackedNode: Sendable {
  typealias Instant = Elector.Instant

  /// When each assignment has changed that the host is not known to have.
  var changed: [ShardKey: LogIndex] = [:]
  /// A host with older assignments needs all of them.
  var floor: LogIndex
  /// The registration that was answered last.
  var process: Process?
  /// When the leases end that this leader has given to earlier registrations.
  var formerLeaseEnd: Instant?
  /// When its present disk was first seen; nil if it had that when this leader began.
  var diskSeen: Instant?
  /// No answer of this leader to the node has had a lower version.
  var firstAnswer: LogIndex?
  /// The highest that each of its disks has reported.
  var stamps: [DiskID: DiskStamp] = [:]
  var health = NodeHealth()

  struct Process: Sendable {
    let registration: Registration
    var leaseEnd: Instant
    /// When its first request was handled, and its last.
    let since: Instant
    var lastHeard: Instant
    /// Whether it has registered again after it was marked down, without a restart.
    var hasResumed = false
    var hasReservedStop = false
    /// The highest version that the host has named, unless it has named an older one since.
    var known = LogIndex.zero
    /// When `known` last rose.
    var knownSince: Instant?
    /// The highest number of a request, and the version that it has named.
    var newest = (sequence: UInt64(0), known: LogIndex.zero)
    /// Of the newest request with reports.
    var sequence: UInt64 = 0
    var isLeaving = false
    var stored: [HeldCopy]?
    /// The copies that its list lacked. It is asked for a new list once for each.
    var relisted: Set<ShardKey> = []
    /// The last change in the health of each replica, while a restore is not confirmed.
    var interimReports: [ShardKey: ReplicaReport] = [:]
    var traits = HostTraits()
    var keepsLocalCopies = true
    var longestLease: TimeToLive?
    /// It has deleted the copies of all tables that were purged through this version.
    var tidied = LogIndex.zero
  }

  /// The process that has sent a request. A new one counts as a restart.
  mutating func process(
    for request: HostRequest, as registration: Registration, leaseEnd: Instant, at now: Instant
  ) -> Process {
    if var known = process {
      guard known.registration != registration else {
        known.lastHeard = now
        return known
      }
      health.noteRestart(
        after: known.lastHeard - known.since, isPlanned: known.isLeaving || known.hasReservedStop,
        at: now)
    }
    var new = Process(registration: registration, leaseEnd: leaseEnd, since: now, lastHeard: now)
    new.hasResumed =
      request.heartbeat.registration.map { Registration(at: $0) != registration } ?? false
    return new
  }

  /// A machine that is resumed from a snapshot of its memory is the same process, with grants that
  /// may be revoked. It needs all its assignments. A late request is treated the same.
  ///
  /// - Returns: Whether the request names an older version than one before its arrival did.
  mutating func noteRelapse(
    of process: inout Process, in request: HostRequest, arrival: Instant
  )
    -> Bool
  {
    // No earlier request has a later version, so the host counts from an earlier number again.
    let countsAgain =
      request.sequence < process.newest.sequence && request.known > process.newest.known
    if countsAgain { process.sequence = 0 }
    if countsAgain || request.sequence > process.newest.sequence {
      process.newest = (request.sequence, request.known)
    }
    guard request.known < process.known, arrival > process.knownSince ?? arrival else {
      return false
    }
    floor = max(floor, process.known)
    process.known = request.known
    return true
  }

  /// When the leases end that this leader has given to any other registration than this one.
  func leaseEnd(before registration: Registration?) -> Instant? {
    [formerLeaseEnd, process?.registration == registration ? nil : process?.leaseEnd]
      .compactMap(\.self).max()
  }
}

/// What judgements ask most often about a node.
struct NodeFacts {
  let node: NodeID
  /// As `ClusterSnapshot.hostProcess`.
  let process: Registration?
  var isUnstable = false
  /// Nil unless that process `hasResumed`.
  var timeSinceResuming: Duration?
}

extension Elector {
  // Inlined, it would copy the elector.
  @inline(never)
  func facts(about node: NodeID, at now: Instant) -> NodeFacts {
    var facts = NodeFacts(node: node, process: state.hostProcess(of: node))
    guard let tracked = hosts.nodes[node] else { return facts }
    facts.isUnstable = tracked.health.isUnstable(at: now)
    if let process = tracked.process, process.hasResumed, process.registration == facts.process {
      facts.timeSinceResuming = now - process.since
    }
    return facts
  }
}
