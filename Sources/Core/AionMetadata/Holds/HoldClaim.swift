import AionModel
import AionPlane
import Synchronization

/// One call of `whileHolding`: its two keys, and the transactions on them.
///
/// The owner's key, such as `hold/scheduler`, changes only when the hold changes hands, and each
/// fenced write checks that it is unchanged. Renewals go to a second key, `hold/scheduler#renewal`.
/// If they went to the owner's key, each would conflict with the fenced writes, and the changes of
/// owner would be hard to find in that key's history.
struct HoldClaim: Sendable {
  static let renewalSuffix = "#renewal"
  /// The tokens of the calls of `whileHolding` in this process that have not returned. A body can
  /// still run after its control plane was closed and opened again, so a hold with such a token
  /// must be waited for.
  static let tokensInUse = Mutex(Set<String>())

  let plane: any CommandProposer
  let key: String
  let owners: Keyspace<HoldOwner>
  let owner: HoldOwner
  /// The TTL by which the holder stops. Rivals wait for `owner.ttl`, which may be longer.
  let ttl: Duration
  /// The log in which the hold was taken; nil before that, and for a control plane in this process.
  private var log: LogOfClient?
  /// The expiry of both keys; nil for a lock that was taken below feature level 7.
  private var expiry: KeyExpiry?
  /// How many writes that take the hold may have been sent.
  private(set) var takes: UInt64 = 0
  private let start = ContinuousClock.now

  init(
    _ key: String, in owners: Keyspace<HoldOwner>, by owner: HoldOwner, ttl: Duration,
    on plane: any CommandProposer
  ) {
    self.key = key
    self.owners = owners
    self.owner = owner
    self.ttl = ttl
    self.plane = plane
  }

  /// This clock goes on while the machine is suspended.
  var now: Duration { .now - start }

  private var renewalKey: String { key + Self.renewalSuffix }

  func fence(at index: LogIndex) -> Fence {
    Fence(key: owners.stored(key), index: index, log: log.map { ($0.cluster, $0.era) })
  }

  func lost(_ reason: String) -> ClusterError {
    Refusals.holdLost((owners.stored(key).words, reason))
  }

  /// Reads the stored entry as bytes. `edit.get` would not return the entry's index. It would also
  /// protect unknown fields, and a new holder must replace the value whatever fields it has.
  nonisolated(nonsending) private func entry(
    of key: String, in edit: AtomicEdit
  ) async throws -> MetadataEntry? {
    try await edit.page(at: owners.stored(key)).entries.first
  }

  private func owner(in entry: MetadataEntry) throws -> HoldOwner {
    try StoredJSON.decode(entry.value, at: owners.stored(key))
  }
}

// MARK: - Taking

extension HoldClaim {
  private enum Attempt {
    case taken(index: LogIndex, HoldTerm)
    case wait(Duration, for: HoldOwner)
  }

  /// Waits for its turn, also through outages.
  ///
  /// - Parameter limit: When to give up, counted from the beginning of the claim.
  mutating func take(within limit: Duration?) async throws -> (index: LogIndex, term: HoldTerm) {
    let (wakeUps, wake) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    var (wait, next) = (HoldWait(), wakeUps.makeAsyncIterator())
    var watcher: Task<Void, any Error>?
    defer { watcher?.cancel() }
    while true {
      var pause = HoldWait.lookInterval
      var obstacle: ClusterError?
      let source = TransactionSource(plane)
      do {
        switch try await attempt(on: source, &wait) {
        case .taken(let index, let term):
          if !term.isOver(at: now) { return (index, term) }
        case .wait(let time, let present):
          pause = time
          obstacle = Refusals.holdTaken((owners.stored(key).words, present.name))
        }
      } catch let error as ClusterError
        where Self.passes(error) || error == source.refusalOfOtherLog
      {
        wait.noteOutage()
        obstacle = error
      }
      if let limit, let obstacle {
        guard now < limit else { throw obstacle }
        pause = min(pause, limit - now)
      }
      // The watch wakes this loop when the key changes. If the control plane cannot be watched, the
      // timer below still makes the loop read the key again.
      watcher =
        watcher
        ?? Task { [changes = plane.observeNewest(key, in: owners)] in
          for try await _ in changes { wake.yield() }
        }
      let timer = Task { [pause] in
        try await Task.sleep(for: pause)
        wake.yield()
      }
      defer { timer.cancel() }
      guard await next.next() != nil else { throw ClusterError.cancelled }
    }
  }

  /// Tries once to take the hold. An earlier attempt may have ended with an unknown outcome; the
  /// transaction settles that write before it reads. If the earlier write did take the hold, this
  /// attempt takes it again, so that the holder knows the index and the time of its take.
  private mutating func attempt(
    on source: TransactionSource, _ wait: inout HoldWait
  ) async throws -> Attempt {
    let transaction = Transaction(on: source)
    var sent = now
    let waiting = try await transaction.run(
      { edit -> Attempt? in
        if let entry = try await entry(of: key, in: edit), case let present = try owner(in: entry),
          mustOutwait(present)
        {
          let renewal = try await self.entry(of: renewalKey, in: edit)
          if source.log != log { wait.noteOutage() }
          log = source.log
          let sight = HoldWait.Sight(owner: present, taken: entry.index, renewed: renewal?.index)
          if let pause = wait.pause(after: sight, at: now) { return .wait(pause, for: present) }
        }
        takes += 1
        expiry = edit.draft.level >= .expiresKeys ? expiryOfHold : nil
        try edit.put(owner(numbered: takes), at: owners.stored(key), in: owners, expiry: expiry)
        try edit.delete(renewalKey, from: owners)
        sent = now
        return nil
      }, atMost: 100)
    log = source.log
    guard let index = transaction.index else { return waiting ?? .wait(.zero, for: owner) }
    return .taken(index: index, HoldTerm(ttl: ttl, sent: sent))
  }

  /// The leader waits as long as a rival would, and it too counts from a later moment than the
  /// holder. So the holder has stopped before its keys expire.
  private var expiryOfHold: KeyExpiry {
    var expiry = KeyExpiry.unlessRenewed(within: HoldWait.silence(ending: owner.ttl))
    expiry.isHold = true
    return expiry
  }

  private func owner(numbered number: UInt64) -> HoldOwner {
    var numbered = owner
    numbered.renewal = number
    return numbered
  }

  private func mustOutwait(_ present: HoldOwner) -> Bool {
    guard present.token != owner.token else { return false }
    guard let directory = owner.directory, present.directory == directory else { return true }
    return Self.tokensInUse.withLock { $0.contains(present.token) }
  }

  private static func passes(_ error: ClusterError) -> Bool {
    error.isTemporary || Refusals.tooManyConflicts ~= error
  }
}

// MARK: - Holding

extension HoldClaim {
  /// Runs a transaction that commits only if the owner's key still has this claim's token, and only
  /// in the log in which the hold was taken.
  ///
  /// - Parameter index: The log index at which the hold was taken, which the key must still have.
  ///   Nil accepts any index.
  nonisolated(nonsending) func fenced<Answer>(
    at index: LogIndex?, attempts: Int = 100,
    _ body: nonisolated(nonsending) (AtomicEdit) async throws -> Answer
  ) async throws -> Answer {
    guard attempts > 0 else { throw Refusals.invalidArgument("a transaction needs an attempt") }
    let source = TransactionSource(plane, boundTo: log)
    do {
      return try await Transaction(on: source).run(
        { edit in
          guard let entry = try await entry(of: key, in: edit) else {
            throw lost("it has no owner")
          }
          guard (try? owner(in: entry))?.token == owner.token, entry.index == index ?? entry.index
          else { throw lost("another has taken or changed it") }
          return try await body(edit)
        }, atMost: attempts)
    } catch let error as ClusterError where error == source.refusalOfOtherLog {
      throw Fence.lossOfLog(of: owners.stored(key))
    }
  }

  /// - Returns: The time at which the renewal was sent.
  func renew(number: UInt64, at index: LogIndex) async throws -> Duration {
    try await fenced(at: index) { edit in
      if expiry != nil {
        try edit.apply(
          .renewMetadata(owners.stored(key).bytes, in: owners.database, expecting: index))
      }
      // A rival counts by this key, because it cannot see the renewal of an expiry.
      try edit.put(
        owner(numbered: number), at: owners.stored(renewalKey), in: owners, expiry: expiry)
      return now
    }
  }

  /// Deletes both keys, so that a rival can take over at once. That also works in a cancelled task.
  /// If the deletion fails, rivals wait for the TTL.
  func release() async {
    await cleanUp(within: ttl) {
      try await fenced(at: nil) { edit in
        try edit.delete(key, from: owners)
        try edit.delete(renewalKey, from: owners)
      }
    }
  }
}
