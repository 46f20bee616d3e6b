public import AionCatalog
public import AionModel
import Synchronization

extension CommandProposer {
  /// Runs `body` while no other task or process holds this key. Needs feature level 5.
  ///
  ///     let owners = Keyspace<HoldOwner>("owner/")
  ///     try await plane.whileHolding("scheduler", in: owners) { hold in
  ///       try await hold.atomically { edit in try edit.put(1, at: "step", in: progress) }
  ///     }
  ///
  /// It waits for its turn, renews the hold, cancels `body` at a loss, and hands over when `body`
  /// ends. The body of a frozen process can still run after a loss. So write with
  /// `Hold.atomically`, and give other systems `Hold.index` as a fence.
  ///
  /// - Parameters:
  ///   - name: What others read as `HoldOwner.name`.
  ///   - ttl: How long the hold outlasts its last renewal, from 100 ms to a day.
  /// - Throws: `Refusals.holdLost`, once `body` has ended; the error of `body`; `cancelled`;
  ///   `closed`. It waits through outages of the group.
  @discardableResult
  public func whileHolding<Answer: Sendable>(
    _ key: String, in owners: Keyspace<HoldOwner>, as name: String = "",
    ttl: Duration = .seconds(10), _ body: @escaping @Sendable (Hold) async throws -> Answer
  ) async throws -> Answer {
    guard ttl >= .milliseconds(100), ttl <= .seconds(86_400) else {
      throw Refusals.invalidArgument("the TTL of a hold is 100 ms to a day, not \(ttl)")
    }
    guard !key.hasSuffix(HoldClaim.renewalSuffix) else {
      throw Refusals.invalidArgument("the key of a hold cannot end with \(HoldClaim.renewalSuffix)")
    }
    var owner = HoldOwner(
      name: name, token: String(UInt128.random(in: 0 ... .max), radix: 16),
      ttlMillis: UInt32(ttl / .milliseconds(1)))
    owner.directory = unwrapped(as: (any DirectoryOwner).self)?.directoryMark
    HoldClaim.tokensInUse.withLock { [owner] in _ = $0.insert(owner.token) }
    defer { HoldClaim.tokensInUse.withLock { [owner] in _ = $0.remove(owner.token) } }
    var claim = HoldClaim(key, in: owners, by: owner, on: self)
    let hold: Hold
    do {
      let (index, term) = try await claim.take()
      hold = Hold(claim, index: index, term: term)
    } catch {
      if claim.hasWritten { await claim.release() }
      throw error
    }
    // No child tasks: if the caller is cancelled, the renewals must go on until the body has ended.
    let running = Task { try await body(hold) }
    let keeping = Task { await hold.keep { running.cancel() } }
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
}

extension Refusals {
  /// The hold of `whileHolding` has ended, and another may have it.
  public static let holdLost = NamedRefusal(
    "55P03",  // lock_not_available
    beginning: "the hold is lost: "
  ) { (loss: (key: String, reason: String)) in
    "\(loss.key), because \(loss.reason); stop its work, and ask for it again"
  }
}
