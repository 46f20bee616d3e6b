import AionCatalog
public import AionModel
import Synchronization

/// The right of one caller of `whileHolding` to run its body.
public final class Hold: Sendable {
  /// The log index at which it was taken. A later holder has a higher one, so another system can
  /// refuse the writes of a former holder by it.
  public let index: LogIndex

  private let claim: HoldClaim
  private let term: Mutex<HoldTerm>

  /// A timer may not count the time for which the machine was suspended.
  private static let longestSleep = Duration.milliseconds(250)

  init(_ claim: HoldClaim, index: LogIndex, term: HoldTerm) {
    self.claim = claim
    self.index = index
    self.term = Mutex(term)
  }

  /// A transaction that commits only while the key is still this hold's. That depends on no clock.
  ///
  /// In the body, the control plane's own `atomically` does the same. This one also works in a task
  /// that has not inherited the hold, such as a detached one.
  ///
  /// - Throws: `Refusals.holdLost`; as `CommandProposer.atomically`.
  @discardableResult
  nonisolated(nonsending) public func atomically<Answer>(
    attempts: Int = 100, _ body: nonisolated(nonsending) (AtomicEdit) async throws -> Answer
  ) async throws -> Answer {
    try await claim.fenced(attempts: attempts, body)
  }

  /// Renews the hold until it is lost, or the task is cancelled.
  ///
  /// - Parameter stop: Called at once at a loss, although a renewal may still be under way.
  /// - Returns: The loss, if there was one.
  func keep(atLoss stop: @Sendable () -> Void) async -> ClusterError? {
    await withTaskGroup(of: ClusterError?.self) { group in
      group.addTask { await self.renewals() }
      group.addTask { await self.expiry() }
      if claim.owner.directory != nil { group.addTask { await self.closing() } }
      defer { group.cancelAll() }
      let loss = await group.next() ?? nil
      if loss != nil { stop() }
      return loss
    }
  }

  private func renewals() async -> ClusterError? {
    var number: UInt64 = 0
    while await sleep(until: \.nextRenewal) {
      number += 1
      do {
        let sent = try await claim.renew(number: number)
        term.withLock { $0.noteRenewal(sent: sent, acknowledged: claim.now) }
      } catch let error as ClusterError where Refusals.holdLost ~= error || error == .closed {
        return error
      } catch {
        try? await Task.sleep(for: min(claim.owner.ttl / 20, Self.longestSleep))
      }
    }
    return nil
  }

  /// The next process that opens the directory takes over at once, so this one must not wait for
  /// its next renewal to learn that its control plane is closed.
  private func closing() async -> ClusterError? {
    do {
      for try await _ in claim.plane.observeNewest(claim.key, in: claim.owners) {}
      return Task.isCancelled ? nil : .closed
    } catch {
      // A renewal will meet the same error.
      return await expiry()
    }
  }

  private func expiry() async -> ClusterError? {
    await sleep(until: \.end) ? claim.lost("no renewal was acknowledged within its TTL") : nil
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
