public import AionModel
public import AionPlane
import AionText
import Synchronization

extension CommandProposer {
  /// Takes a distributed lock, which this API calls a hold, and runs `body` under it.
  ///
  ///     let locks = Keyspace<HoldOwner>("lock/")
  ///     try await store.whileHolding("scheduler", in: locks) { _ in
  ///       try await store.put(1, at: "step", in: progress)
  ///     }
  ///
  /// The call waits until no other task or process has the lock, and then runs `body`. It renews
  /// the lock meanwhile, cancels `body` if the lock is lost, and releases the lock when `body`
  /// ends. Renewals go to a second key, `scheduler#renewal`, which a listing of the keyspace shows
  /// too.
  ///
  /// A process that was frozen can still run `body` after it has lost the lock. After a restore of
  /// the cluster, two bodies can also run for one TTL. So each write through this store, or through
  /// another client or member of the same cluster, is *fenced*: it applies only if the lock's key
  /// is unchanged since this call took it, and only in the cluster in which it was taken. To
  /// protect another system, send it `Hold.index` as a fencing token.
  ///
  /// The tasks that `body` starts are fenced too, unless they are detached. They keep the fence
  /// after the lock is released, so their late writes fail. To write without the fence, use
  /// `outsideHold`. Maintenance, the calls of hosts, and changes of the members are not fenced.
  ///
  /// You can take a second lock inside `body`. A write in the inner body then applies only while
  /// you have both locks.
  ///
  /// After a crash, an embedded store takes over its own old lock at once. A copy of its directory
  /// waits for the TTL, because the original may still run.
  ///
  /// A lock that was taken below feature level 7, or by a program of release 0.7.0, has no expiry.
  /// Only a process that waits for its TTL and the margin can take it over, so allow that much time
  /// in `limit` while you have such holders.
  ///
  /// - Parameters:
  ///   - name: What others read as `HoldOwner.name`.
  ///   - ttl: How long the lock outlasts its last renewal, from 100 ms to a day.
  ///   - limit: Gives up if another still has the lock after this time; with `.zero`, at once. It
  ///     then throws `Refusals.holdTaken`, or the last error if the cluster cannot be reached.
  /// - Throws: `Refusals.holdLost`, once `body` has ended; the error of `body`; `cancelled`;
  ///   `closed`; `Refusals.nestedHold` inside the same lock, which would wait for itself. It waits
  ///   through outages of the cluster.
  @discardableResult
  public func whileHolding<Answer: Sendable>(
    _ key: String, in owners: Keyspace<HoldOwner>, as name: String = "",
    ttl: Duration = .seconds(10), waitingAtMost limit: Duration? = nil,
    _ body: @escaping @Sendable (Hold) async throws -> Answer
  ) async throws -> Answer {
    try await whileHolding(
      key, in: owners, as: name, ttl: ttl, waitingAtMost: limit, timeToEnd: .zero, body)
  }

  /// - Parameter timeToEnd: The longest time that `body` needs to end once it is cancelled. Rivals
  ///   wait for the TTL plus this time.
  package func whileHolding<Answer: Sendable>(
    _ key: String, in owners: Keyspace<HoldOwner>, as name: String, ttl: Duration,
    waitingAtMost limit: Duration? = nil, timeToEnd: Duration,
    _ body: @escaping @Sendable (Hold) async throws -> Answer
  ) async throws -> Answer {
    try ttl.checkAsTTL(of: "a hold")
    guard !key.hasSuffix(HoldClaim.renewalSuffix) else {
      throw Refusals.invalidArgument("the key of a hold cannot end with \(HoldClaim.renewalSuffix)")
    }
    try await refuseNesting(ofHold: owners.stored(key))
    var owner = HoldOwner(
      name: name, token: String(UInt128.random(in: 0 ... .max), radix: 16),
      ttlMillis: UInt32((ttl + timeToEnd) / .milliseconds(1)))
    owner.directory = _parts.store?.directoryMark
    HoldClaim.tokensInUse.withLock { [owner] in _ = $0.insert(owner.token) }
    defer { HoldClaim.tokensInUse.withLock { [owner] in _ = $0.remove(owner.token) } }
    var claim = HoldClaim(key, in: owners, by: owner, ttl: ttl, on: self)
    let hold: Hold
    do {
      let (index, term) = try await claim.take(within: limit)
      hold = Hold(claim, index: index, term: term)
    } catch {
      if claim.takes > 0 { await claim.release() }
      throw error
    }
    // No child tasks: if the caller is cancelled, the renewals must go on until the body has ended.
    let running = Task { [fence = claim.fence(at: hold.index)] in
      try await fencing(by: [fence]) { try await body(hold) }
    }
    let keeping = Enclosure.$current.withValue(nil) {
      Task { await hold.keep { running.cancel() } }
    }
    let outcome = await withTaskCancellationHandler {
      await running.result
    } onCancel: {
      running.cancel()
    }
    keeping.cancel()
    let loss = await keeping.value
    await claim.release()
    if let loss { throw loss }
    return try outcome.get()
  }

  /// Runs `body` as if no body of `whileHolding` on this control plane had called it. Its writes
  /// are not fenced, so they also apply after the hold is lost or has ended.
  ///
  ///     try await plane.outsideHold { try await plane.put("lost", at: me, in: reports) }
  @discardableResult
  nonisolated(nonsending) public func outsideHold<Answer>(
    _ body: nonisolated(nonsending) () async throws -> Answer
  ) async rethrows -> Answer {
    let outer = Enclosure.current?.withoutHolds(on: identity)
    return try await Enclosure.$current.withValue(outer) { try await body() }
  }

  /// Runs `body` inside holds that were taken already.
  nonisolated(nonsending) package func fencing<Answer>(
    by fences: [Fence], _ body: nonisolated(nonsending) () async throws -> Answer
  ) async rethrows -> Answer {
    var inner = Enclosure.current ?? Enclosure()
    for fence in fences { inner = inner.adding(fence, on: handle) }
    return try await Enclosure.$current.withValue(inner) { try await body() }
  }

  /// Refuses a hold inside a transaction, or inside the same hold. It does so before the caller
  /// begins to wait, because a wait for its own hold would never end.
  private func refuseNesting(ofHold key: MetadataKey) async throws(ClusterError) {
    guard let enclosure = Enclosure.current else { return }
    try await enclosure.introduce(handle)
    try enclosure.refuse(
      on: handle,
      with: Refusals.writeInTransaction(
        ("take the hold \(key.words)", "call atomically in the hold")))
    guard !enclosure.fences(on: handle).contains(where: { $0.key == key }) else {
      throw Refusals.nestedHold(key.words)
    }
  }
}

extension Refusals {
  /// `whileHolding` has given up, because another has the hold.
  public static let holdTaken = NamedRefusal(
    "55P03",  // lock_not_available
    beginning: "the hold is taken: "
  ) { (hold: (key: String, owner: String)) in
    "\(hold.key) is held by "
      + (hold.owner.isEmpty ? "a holder without a name" : "\"\(Array(hold.owner.utf8).escaped)\"")
      + "; try again later"
  }

  /// A hold was asked for inside the same hold.
  public static let nestedHold = NamedRefusal("ZA112") { (key: String) in
    "the hold \(key) is asked for inside that same hold, and would wait for itself; do the work "
      + "without the inner hold, or give that another key"
  }
}
