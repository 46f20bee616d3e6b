package import AionModel

/// Decides, for one leader in one term, which keys are due.
///
/// The invariant is that no key is due early. There are three kinds of keys:
///
/// - A key with a TTL that this leader has logged is due that long after the leader first saw it,
///   by the monotonic clock. No jump of a wall clock concerns it.
/// - Any other key with a deadline is due once a majority of the voters' clocks has reached that.
/// - A key that is renewed is due one TTL after the leader last saw a renewal, first saw the key,
///   or could last take no writes, whichever is the latest.
///
/// For example, a key gets a TTL of 60 s at noon, and a new leader takes over 40 s later. It is due
/// at 12:01. A key that must be renewed within 60 s would get a full minute from that leader.
///
/// None of this is replicated. A deletion names the index at which the expiry was set or renewed,
/// so the state machine skips it if the schedule has missed a later write.
package struct ExpirySchedule: Sendable {
  private struct Due: Comparable, Sendable {
    var time: Duration
    let key: MetadataKey
    let since: LogIndex

    static func < (left: Due, right: Due) -> Bool { left.time < right.time }
  }

  /// The index of this leader's first entry.
  private let termStart: LogIndex
  private var seen = RecordTree<MetadataKey, ExpiryRecord>()
  /// Both heaps also have keys that were written since. Those are left out when they come up.
  private var byMonotonicClock = MinimumHeap<Due>()
  private var byWallClock = MinimumHeap<Due>()
  /// Due keys, the lowest last. Neighbours share their nodes in the state's trees, so many keys go
  /// several times faster in this order than in that of their deadlines.
  private var ready: [Due] = []
  /// The due keys of dropped databases. They go if their database comes back.
  private var hidden = OrderedTree<DatabaseID, [Due]>()
  private var lastOutage = Duration.zero

  package init(termStart: LogIndex) { self.termStart = termStart }

  /// Notes that renewals may have been held up until now.
  package mutating func noteOutage(at now: Duration) { lastOutage = now }

  /// The deletions to propose. They are not given again, unless they are put back.
  ///
  /// - Parameters:
  ///   - now: By a monotonic clock, read after the state was taken.
  ///   - reached: The time that a majority of the voters has reached; nil if that is not known.
  package mutating func takeDue(
    in state: ClusterSnapshot, at now: Duration, reached: WallTime?, limit: Int
  ) -> [Command] {
    follow(state, at: now)
    var commands: [Command] = []
    while commands.count < limit, var due = ready.popLast() ?? refill(at: now, reached: reached) {
      guard let expiry = expiry(of: due) else { continue }
      if expiry.needsRenewal, let ttl = expiry.ttl, lastOutage + ttl > now {
        due.time = lastOutage + ttl
        byMonotonicClock.insert(due)
      } else if state.hasMetadata(in: due.key.database) {
        commands.append(.expireMetadata(due.key.bytes, in: due.key.database, since: due.since))
      } else if !hidden.changeValue(forKey: due.key.database, { $0.append(due) }) {
        hidden[due.key.database] = [due]
      }
    }
    return commands
  }

  /// Makes all due keys ready, and takes the first.
  private mutating func refill(at now: Duration, reached: WallTime?) -> Due? {
    var all: [Due] = []
    while let due = byMonotonicClock.removeFirst(ifAtMost: now, by: \.time) { all.append(due) }
    while let reached, let due = byWallClock.removeFirst(ifAtMost: reached.sinceEpoch, by: \.time) {
      all.append(due)
    }
    all.sort { $1.key < $0.key }
    ready = all
    return ready.popLast()
  }

  /// For deletions that were not applied, or were skipped because their database was dropped.
  package mutating func putBack(_ commands: some Sequence<Command>) {
    for case .expireMetadata(let key, let database, let since) in commands {
      byMonotonicClock.insert(
        Due(time: .zero, key: MetadataKey(database: database, bytes: key), since: since))
    }
  }

  private mutating func follow(_ state: ClusterSnapshot, at now: Duration) {
    state.expiries.compare(with: seen) { _, old, new in
      if let new, new.hash != old?.hash { add(new.record, at: now) }
    }
    seen = state.expiries
    for (database, keys) in hidden.elements where state.kept(.database(database)) == nil {
      hidden[database] = nil
      for due in keys { byMonotonicClock.insert(Due(time: .zero, key: due.key, since: due.since)) }
    }
    // A key with a long TTL that is written again and again would fill the heaps.
    guard byMonotonicClock.count + byWallClock.count > 2 * seen.count + 1_024 else { return }
    byMonotonicClock = MinimumHeap(byMonotonicClock.elements.filter { expiry(of: $0) != nil })
    byWallClock = MinimumHeap(byWallClock.elements.filter { expiry(of: $0) != nil })
  }

  private mutating func add(_ record: ExpiryRecord, at now: Duration) {
    let expiry = record.expiry
    if let ttl = expiry.ttl, expiry.needsRenewal || record.since >= termStart {
      byMonotonicClock.insert(Due(time: now + ttl, key: record.key, since: record.since))
    } else if let deadline = expiry.deadline {
      byWallClock.insert(Due(time: deadline.sinceEpoch, key: record.key, since: record.since))
    }
  }

  /// Nil if the key was written, renewed or deleted since.
  private func expiry(of due: Due) -> KeyExpiry? {
    seen[due.key].flatMap { $0.record.since == due.since ? $0.record.expiry : nil }
  }
}

extension MinimumHeap {
  fileprivate mutating func removeFirst(
    ifAtMost limit: Duration, by time: (Element) -> Duration
  ) -> Element? {
    elements.first.map(time).map { $0 <= limit } == true ? removeFirst() : nil
  }
}
