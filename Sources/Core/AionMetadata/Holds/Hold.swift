public import AionModel
import AionPlane
import Synchronization

/// The right of one caller of `whileHolding` to run its body.
public final class Hold: Sendable {
  /// The log index at which the hold was taken. Each later holder has a higher one, so it serves as
  /// a fencing token: another system that has seen the index 12 can refuse a write with 8.
  public let index: LogIndex

  private let claim: HoldClaim
  private let term: Mutex<HoldTerm>
  /// Why the newest renewal has failed.
  private let failure = Mutex<(any Error)?>(nil)

  /// A sleep is cut into steps of this length. A timer may stand still while the machine is
  /// suspended, and one long sleep would then overrun the end of the hold.
  private static let longestSleep = Duration.milliseconds(250)

  init(_ claim: HoldClaim, index: LogIndex, term: HoldTerm) {
    self.claim = claim
    self.index = index
    self.term = Mutex(term)
  }

  /// Runs a transaction that commits only if the hold's key is unchanged since the hold was taken.
  /// The store checks that at the commit, so it depends on no clock.
  ///
  /// In the body, the control plane's own `atomically` does the same. This one also works in a task
  /// that has not inherited the hold, such as a detached one.
  ///
  /// - Throws: `Refusals.holdLost`; as `CommandProposer.atomically`.
  @discardableResult
  nonisolated(nonsending) public func atomically<Answer>(
    attempts: Int = 100, _ body: nonisolated(nonsending) (AtomicEdit) async throws -> Answer
  ) async throws -> Answer {
    try await claim.fenced(at: index, attempts: attempts, body)
  }

  /// The time until the hold expires unless it is renewed; negative once it has expired. It goes
  /// only by this process's clock, and does not notice a deleted key.
  package var timeLeft: Duration { term.withLock { $0.end } - claim.now }

  /// Renews the hold until it is lost, or the task is cancelled.
  ///
  /// - Parameter stop: Called at once at a loss, although a renewal may still be under way.
  /// - Returns: The loss, if there was one.
  func keep(atLoss stop: @Sendable () -> Void) async -> ClusterError? {
    await withTaskGroup(of: ClusterError?.self) { group in
      group.addTask { await self.renewals() }
      group.addTask { await self.expiry() }
      group.addTask { await self.watching() }
      defer { group.cancelAll() }
      let loss = await group.next().flatMap(\.self) ?? lapse
      if loss != nil { stop() }
      return loss
    }
  }

  private func renewals() async -> ClusterError? {
    var number: UInt64 = 0
    while await sleep(until: \.nextRenewal) {
      number += 1
      do {
        let sent = try await claim.renew(number: number, at: index)
        term.withLock { $0.noteRenewal(sent: sent, acknowledged: claim.now) }
        failure.withLock { $0 = nil }
      } catch let error as ClusterError where Self.isLoss(error) {
        return error
      } catch {
        failure.withLock { $0 = error }
        try? await Task.sleep(for: min(claim.ttl / 20, Self.longestSleep))
      }
    }
    return nil
  }

  /// Watches the hold's key, and returns as soon as the hold is lost. A rival does not wait for the
  /// TTL if the key is deleted, or if this directory is closed and the rival opens it. So the
  /// holder must learn of both at once, and not only at its next renewal.
  private func watching() async -> ClusterError? {
    do {
      // The first state of a watch may be from before the hold was taken, and would look like a
      // loss. So an element is only the signal to read the key.
      for try await _ in claim.plane.observeNewest(claim.key, in: claim.owners) {
        if let loss = await look() { return loss }
      }
      if claim.owner.directory != nil, !Task.isCancelled { return .closed }
    } catch {
      if let loss = await look() { return loss }
    }
    return await expiry()
  }

  private var isBrokenByTest: Bool {
    claim.plane._parts.store?.faults?.hasBrokenHold(takenAt: index) ?? false
  }

  /// Reads the key, and returns the loss if the hold is gone. It ignores other errors, such as an
  /// outage, because the renewals deal with those.
  private func look() async -> ClusterError? {
    do {
      try await claim.fenced(at: index) { _ in }
      return nil
    } catch {
      guard let error = error as? ClusterError, Self.isLoss(error) else { return nil }
      return isBrokenByTest ? nil : error
    }
  }

  private static func isLoss(_ error: ClusterError) -> Bool {
    Refusals.holdLost ~= error || error == .closed
  }

  private func expiry() async -> ClusterError? {
    await sleep(until: \.end) ? lapse : nil
  }

  /// Nil while the term lasts.
  private var lapse: ClusterError? {
    guard timeLeft <= .zero else { return nil }
    let cause = failure.withLock { $0.map { " (the last one failed: \($0))" } }
    return claim.lost("no renewal was acknowledged within its TTL" + (cause ?? ""))
  }

  /// - Returns: False if the task is cancelled.
  private func sleep(until time: (HoldTerm) -> Duration) async -> Bool {
    while !Task.isCancelled {
      let left = time(term.withLock { $0 }) - claim.now
      guard left > .zero else { return true }
      try? await Task.sleep(for: min(left, Self.longestSleep))
    }
    return false
  }
}
