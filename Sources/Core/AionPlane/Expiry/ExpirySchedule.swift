package import AionCatalog
package import AionModel

/// Decides, for one leader in one term, which keys are due.
///
/// The invariant is that no key is due early. Each key gets a time on the leader's monotonic clock
/// once, so later jumps of a wall clock do not concern it. There are three kinds of keys:
///
/// - A key with a TTL that this leader has logged is due that long after its write was applied.
/// - Any other deadline is converted by the newest readings of the voters' clocks. The key is due
///   when a majority of those clocks will have reached it.
/// - A key that is renewed is due one TTL after the leader last saw a renewal, first saw the key,
///   or could last take no writes, whichever is the latest.
///
/// For example, a key gets a TTL of 60 s at noon, and a new leader takes over 40 s later. It is due
/// at 12:01. A key that must be renewed within 60 s would get a full minute from that leader.
///
/// None of this is replicated. A deletion names the index at which the expiry was set or renewed,
/// so the state machine skips it if the schedule has missed a later write.
package struct ExpirySchedule: Sendable {
  /// A pass over the keys that were due when it began. Keys that fall due later do not prolong it.
  package struct Sweep: Sendable {
    /// The ranges that are left, the next one last.
    fileprivate var rest: [MetadataRange]
    /// The same before the last deletions were taken.
    fileprivate var earlier: [MetadataRange] = []
    fileprivate let began: Duration
    /// Renewed keys have no deadline, so no call waits for them.
    fileprivate let takesRenewedKeys: Bool

    /// Gives those of the last deletions again that are still needed.
    var repeated: Sweep {
      var sweep = self
      sweep.rest = earlier
      return sweep
    }
  }

  private typealias Due = DueQueue.Due

  /// The index of this leader's first entry.
  package let termStart: LogIndex
  private var seen = ExpiryTree()
  /// It also has keys that were written since. Those are left out when they come up.
  private var upcoming = DueQueue()
  /// The due keys, until a state shows that they are deleted or written. So a deletion that fails
  /// is tried again, and the keys of a dropped database go if it comes back.
  private var overdue = OrderedTree<MetadataKey, Due>()
  /// The voters whose clocks were known when the deadlines were converted.
  private var heard: [ReplicaID] = []
  private var lastOutage = Duration.zero

  package init(termStart: LogIndex) { self.termStart = termStart }

  /// Notes that renewals may have been held up until now.
  package mutating func noteOutage(at now: Duration) { lastOutage = now }

  /// Takes note of the keys that have got an expiry, or have fallen due.
  ///
  /// - Parameters:
  ///   - now: By a monotonic clock, read after the state was taken.
  ///   - applied: When the entries since the last state were applied, by the same clock.
  package mutating func follow(
    _ state: ClusterSnapshot, at now: Duration, applied: AppliedTimes, clocks: VoterClocks,
    of voters: [ReplicaID]
  ) {
    let offset = clocks.earliest(of: voters, at: now).map { $0.sinceEpoch - now }
    // With a voter unheard, the earlier of two clocks has judged, which may be the wrong one.
    if case let known = clocks.known(among: voters), !known.allSatisfy(heard.contains) {
      heard = known
      convertAgain(by: offset)
    }
    state.expiries.compare(with: seen) { key, old, new in
      guard new?.hash != old?.hash else { return }
      if old != nil, !overdue.isEmpty { overdue.removeValue(forKey: key) }
      if let new { add(new.record, at: now, applied: applied, offset: offset) }
    }
    seen = state.expiries
    upcoming.removeAll(dueBy: now) { due in
      if seen.record(of: due) != nil { overdue[due.key] = due }
    }
    // A key with a long TTL that is written again and again would fill the queue.
    guard upcoming.count > 2 * seen.count + 1_024 else { return }
    upcoming = upcoming.filter { seen.record(of: $0) != nil }
  }

  /// - Parameter ranges: Nil for all keys, also those that are renewed.
  package func beginSweep(of ranges: [MetadataRange]?, at now: Duration) -> Sweep {
    Sweep(
      rest: (ranges ?? overdue.databases).reversed(), began: now, takesRenewedKeys: ranges == nil)
  }

  /// The next deletions to propose; none once the sweep has ended. They are in the order of their
  /// keys: neighbours share their nodes in the state's trees, so they go several times faster.
  package mutating func deletions(
    of sweep: inout Sweep, in state: ClusterSnapshot, limit: Int
  ) -> [Command] {
    var commands: [Command] = []
    var postponed: [Due] = []
    sweep.earlier = sweep.rest
    while commands.count < limit, let range = sweep.rest.popLast() {
      guard state.hasMetadata(in: range.database) else { continue }
      for (key, due) in overdue.elements(in: range) where due.time <= sweep.began {
        guard commands.count < limit else {
          sweep.rest.append(range.from(key.bytes))
          break
        }
        if let expiry = seen.record(of: due)?.expiry, expiry.needsRenewal, let ttl = expiry.ttl {
          guard sweep.takesRenewedKeys else { continue }
          guard lastOutage + ttl <= sweep.began else {
            postponed.append(Due(time: lastOutage + ttl, key: key, since: due.since))
            continue
          }
        }
        commands.append(.expireMetadata(key.bytes, in: key.database, since: due.since))
      }
    }
    for due in postponed {
      overdue.removeValue(forKey: due.key)
      upcoming.insert(due)
    }
    return commands
  }

  /// - Parameter offset: The time of the voters minus the monotonic time; nil if it is not known.
  private mutating func add(
    _ record: ExpiryRecord, at now: Duration, applied: AppliedTimes, offset: Duration?
  ) {
    guard !goesByWallClock(record), let ttl = record.expiry.ttl else {
      return convert(record, by: offset)
    }
    let start = record.expiry.needsRenewal ? now : applied.time(of: record.since) ?? now
    upcoming.insert(Due(time: start + ttl, key: record.key, since: record.since))
  }

  private mutating func convert(_ record: ExpiryRecord, by offset: Duration?) {
    guard let offset, let deadline = record.expiry.deadline else { return }
    upcoming.insert(Due(time: deadline.sinceEpoch - offset, key: record.key, since: record.since))
  }

  private mutating func convertAgain(by offset: Duration?) {
    upcoming = upcoming.filter { seen.record(of: $0).map(goesByWallClock) == false }
    for (key, stored) in seen.elements where goesByWallClock(stored.record) {
      if !overdue.contains(key) { convert(stored.record, by: offset) }
    }
  }

  private func goesByWallClock(_ record: ExpiryRecord) -> Bool {
    record.expiry.deadline != nil && (record.expiry.ttl == nil || record.since < termStart)
  }
}

extension ExpiryTree {
  /// Nil if the key was written, renewed or deleted since.
  fileprivate func record(of due: DueQueue.Due) -> ExpiryRecord? {
    record(of: due.key).flatMap { $0.since == due.since ? $0 : nil }
  }
}
