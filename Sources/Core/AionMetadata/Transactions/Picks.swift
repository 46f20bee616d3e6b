import AionModel
import AionPlane
import Synchronization

/// The keys that the running transactions of this process have picked from queues.
///
/// Workers that all took the first job of a queue would conflict, and only one could commit at a
/// time. So a worker passes over the keys in this register, as `SKIP LOCKED` passes over locked
/// rows. It cannot see the workers of other processes. After it has lost a picked key to one, it
/// therefore chooses at random among the first jobs for a while. None of this is needed for safety:
/// the commit checks the picked key.
enum Picks {
  /// One key of one attempt.
  struct Pick {
    fileprivate let queue: Queue
    let key: MetadataKey
  }

  /// The prefix of a keyspace. The bounds of its picks may change all the time.
  fileprivate struct Queue: Hashable {
    let plane: PlaneIdentity
    let prefix: MetadataKey
  }

  /// How many attempts have picked each key.
  private typealias Holders = OrderedTree<MetadataKey, Int>

  private struct Register {
    var holders: [PlaneIdentity: Holders] = [:]
    /// Until when the picks of a queue are random.
    var contended: [Queue: ContinuousClock.Instant] = [:]
  }

  /// With 32 rivals, a job then takes about 1.2 attempts.
  private static var randomChoices: Int { 128 }
  private static var randomTime: Duration { .seconds(1) }

  private static let register = Mutex(Register())

  /// Call it once the attempt has committed or failed.
  ///
  /// - Parameter lost: The picked key that another writer has changed first.
  static func release(_ picks: [Pick], lost: MetadataKey? = nil) {
    guard !picks.isEmpty else { return }
    register.withLock { register in
      for pick in picks {
        var holders = register.holders.removeValue(forKey: pick.queue.plane) ?? Holders()
        holders[pick.key] = holders[pick.key].flatMap { $0 > 1 ? $0 - 1 : nil }
        if !holders.isEmpty { register.holders[pick.queue.plane] = holders }
      }
      guard let lost, case let now = ContinuousClock.now else { return }
      register.contended = register.contended.filter { $0.value > now }
      for pick in picks where pick.key == lost { register.contended[pick.queue] = now + randomTime }
    }
  }

  /// One call of `pick`. It begins before the range is listed.
  struct Search: Sendable {
    private let queue: Queue
    /// The keys that were picked then. The listing may still show one whose worker has committed
    /// since, and left the register.
    private let earlier: Holders
    private let choices: Int
    /// The entries to list, so that enough of them are free.
    let limit: Int

    /// - Parameter own: The number of this attempt's picks. They need no further entries.
    init(in range: MetadataRange, under prefix: MetadataKey, on plane: PlaneIdentity, own: Int) {
      let queue = Queue(plane: plane, prefix: prefix)
      let (holders, end) = register.withLock { ($0.holders[plane], $0.contended[queue]) }
      self.queue = queue
      earlier = holders ?? Holders()
      choices = end.map { $0 > .now } == true ? randomChoices : 1
      // Other workers pick while this one lists.
      limit = max(0, earlier.elements(in: range).count - own) + choices + (earlier.isEmpty ? 0 : 4)
    }

    /// Enters one of the entries into the register.
    ///
    /// - Parameters:
    ///   - own: The picks of this attempt. It may get such a key again.
    ///   - takesAny: Whether to take an entry of another attempt if no other is left.
    /// - Returns: Also the first of the entries among which it has chosen.
    func choose(
      among entries: [MetadataEntry], own: Set<MetadataKey>, takesAny: Bool
    ) -> (entry: MetadataEntry, pick: Pick, first: MetadataEntry)? {
      register.withLock { register in
        var holders = register.holders.removeValue(forKey: queue.plane) ?? Holders()
        defer { if !holders.isEmpty { register.holders[queue.plane] = holders } }
        var free: [Int] = []
        for place in entries.indices where free.count < choices {
          let key = MetadataKey(of: entries[place])
          let isTaken = holders.contains(key) || earlier.contains(key)
          if !isTaken || own.contains(key) { free.append(place) }
        }
        if free.isEmpty, takesAny { free = Array(entries.indices) }
        // A random number takes a system call.
        guard let place = free.count > 1 ? free.randomElement() : free.first else { return nil }
        let key = MetadataKey(of: entries[place])
        holders[key] = (holders[key] ?? 0) + 1
        return (entries[place], Pick(queue: queue, key: key), entries[free[0]])
      }
    }
  }
}
