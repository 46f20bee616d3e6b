import AionCatalog
import Synchronization

/// A place in the order of the transactions of this process that would conflict with each other.
///
/// Turns only save attempts and log entries. The conditions keep a transaction safe, so a turn may
/// end at any time. A turn waits only for earlier ones, so there is no deadlock.
// Its variables are only used under the lock of `register`.
package final class Turn: @unchecked Sendable {
  private struct Slot: Hashable {
    let plane: ObjectIdentifier
    /// Nil for the catalog.
    let key: MetadataKey?
  }

  /// The turns that have not ended.
  private struct Register {
    /// The last that has asked for each key, and for each catalog.
    var latest: [Slot: Turn] = [:]
    var all: [ObjectIdentifier: Turn] = [:]
    /// There are mostly none, and the other turns then need not be compared with each other.
    var withRanges: [ObjectIdentifier: Turn] = [:]
  }

  private static let register = Mutex(Register())

  let claims: Claims
  /// Whether an earlier turn was in its way.
  package private(set) var isContended = false
  private let plane: ObjectIdentifier
  private let slots: [Slot]
  private var blockers = 0
  private var successors: [Turn] = []
  private var waiter: CheckedContinuation<Void, Never>?
  private var hasEnded = false

  var isOver: Bool { Self.register.withLock { _ in hasEnded } }

  package init(for claims: Claims, on plane: ObjectIdentifier) {
    self.claims = claims
    self.plane = plane
    slots =
      claims.keys.map { Slot(plane: plane, key: $0) }
      + (claims.hasCatalog ? [Slot(plane: plane, key: nil)] : [])
    Self.register.withLock { register in
      for slot in slots { follow(register.latest.updateValue(self, forKey: slot)) }
      for turn in (claims.ranges.isEmpty ? register.withRanges : register.all).values
      where turn.plane == plane
        && (claims.isOutdated(by: turn.claims) || turn.claims.isOutdated(by: claims))
      {
        follow(turn)
      }
      register.all[ObjectIdentifier(self)] = self
      if !claims.ranges.isEmpty { register.withRanges[ObjectIdentifier(self)] = self }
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
        let waits = Self.register.withLock { _ in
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
  package func end(withSuccessors: Bool = false) {
    var woken: [CheckedContinuation<Void, Never>] = []
    Self.register.withLock { register in
      var pending = leave(&register, waking: &woken)
      while withSuccessors, let next = pending.popLast() {
        pending += next.leave(&register, waking: &woken)
      }
    }
    for waiter in woken { waiter.resume() }
  }

  /// - Returns: The turns that have waited for it.
  private func leave(
    _ register: inout Register, waking woken: inout [CheckedContinuation<Void, Never>]
  ) -> [Turn] {
    hasEnded = true
    if let own = waiter.take() { woken.append(own) }
    for slot in slots {
      guard let place = register.latest.index(forKey: slot) else { continue }
      if register.latest.values[place] === self { register.latest.remove(at: place) }
    }
    register.all[ObjectIdentifier(self)] = nil
    register.withRanges[ObjectIdentifier(self)] = nil
    for next in successors {
      next.blockers -= 1
      if next.blockers == 0, let waiter = next.waiter.take() { woken.append(waiter) }
    }
    return exchange(&successors, with: [])
  }
}
