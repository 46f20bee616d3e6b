import AionModel

/// When a host has to look at each replica that is not at rest. A look costs no more for the other
/// replicas that wait: a host that is slow in a large failover would lose its own lease.
struct Agenda: Sendable {
  typealias Instant = HostCore.Instant

  private var due: Set<ShardKey> = []
  private var later: [ShardKey: Instant] = [:]
  /// When `take` may next have something; early if a look has been put off since.
  private(set) var next: Instant?
  /// The earliest time for the next pass over `later`. Many replicas share one.
  private var nextPass: Instant?

  /// The number of replicas that wait for a later look.
  var count: Int { later.count }

  /// Replaces the time of the replica's next look; nil: none.
  mutating func set(_ shard: ShardKey, to time: Instant?, now: Instant) {
    later[shard] = time.flatMap { $0 > now ? $0 : nil }
    guard let time else { return }
    if time <= now {
      due.insert(shard)
    } else {
      next = min(next ?? wake(for: time), wake(for: time))
    }
  }

  /// Removes the replicas whose time has come.
  mutating func take(at now: Instant) -> [ShardKey] {
    if let next, next <= now {
      nextPass = now + HostTime.passOfReplica * later.count
      for (shard, time) in later where time <= now { due.insert(shard) }
      later = later.filter { $0.value > now }
      self.next = later.values.min().map(wake)
    }
    return exchange(&due, with: []).sorted()
  }

  private func wake(for time: Instant) -> Instant { max(time, nextPass ?? time) }
}
