import AionCatalog
import Synchronization

/// A place in the order of the transactions of this process that would conflict with each other.
///
/// Turns only save attempts and log entries. The conditions keep a transaction safe, so a turn may
/// end at any time. A turn waits only for earlier ones, so there is no deadlock.
// Its variables are only used under the lock of `latest`.
final class Turn: @unchecked Sendable {
  enum Claim: Hashable {
    case metadata(MetadataKey)
    /// Names, and the next ids.
    case catalog
    /// Waits for all earlier turns on its control plane, and holds up all later ones.
    case everything
  }

  private struct Slot: Hashable {
    let plane: ObjectIdentifier
    let claim: Claim
  }

  /// The last turn that has asked for each claim, until that turn ends.
  private static let latest = Mutex<[Slot: Turn]>([:])

  let claims: [Claim]
  /// Whether an earlier turn was in its way.
  private(set) var isContended = false
  private let plane: ObjectIdentifier
  private var blockers = 0
  private var successors: [Turn] = []
  private var waiter: CheckedContinuation<Void, Never>?
  private var hasEnded = false

  var isOver: Bool { Self.latest.withLock { _ in hasEnded } }

  init(for claims: [Claim], on plane: ObjectIdentifier) {
    self.claims = claims
    self.plane = plane
    Self.latest.withLock { latest in
      follow(latest[Slot(plane: plane, claim: .everything)])
      if claims.contains(.everything) {
        for (slot, turn) in latest where slot.plane == plane { follow(turn) }
      }
      for claim in claims {
        follow(latest.updateValue(self, forKey: Slot(plane: plane, claim: claim)))
      }
    }
  }

  private func follow(_ earlier: Turn?) {
    guard let earlier, earlier !== self else { return }
    earlier.successors.append(self)
    blockers += 1
    isContended = true
  }

  /// Returns when the earlier turns have ended, or when the task is cancelled.
  nonisolated(nonsending) func wait() async {
    guard isContended else { return }
    await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        let waits = Self.latest.withLock { _ in
          if blockers > 0, !hasEnded { waiter = continuation }
          return waiter != nil
        }
        if !waits { continuation.resume() }
      }
    } onCancel: {
      end()
    }
  }

  /// - Parameter withSuccessors: Also ends all turns behind it.
  func end(withSuccessors: Bool = false) {
    var woken: [CheckedContinuation<Void, Never>] = []
    Self.latest.withLock { latest in
      var pending = leave(&latest, waking: &woken)
      while withSuccessors, let next = pending.popLast() {
        pending += next.leave(&latest, waking: &woken)
      }
    }
    for waiter in woken { waiter.resume() }
  }

  /// - Returns: The turns that have waited for it.
  private func leave(
    _ latest: inout [Slot: Turn], waking woken: inout [CheckedContinuation<Void, Never>]
  ) -> [Turn] {
    hasEnded = true
    if let own = waiter.take() { woken.append(own) }
    for claim in claims {
      guard let place = latest.index(forKey: Slot(plane: plane, claim: claim)) else { continue }
      if latest.values[place] === self { latest.remove(at: place) }
    }
    for next in successors {
      next.blockers -= 1
      if next.blockers == 0, let waiter = next.waiter.take() { woken.append(waiter) }
    }
    return exchange(&successors, with: [])
  }
}
