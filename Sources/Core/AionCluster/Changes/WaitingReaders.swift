/// The readers that wait for the next change.
///
/// A reader that is cancelled stays in the list for a while. Looking for those at each addition
/// would take quadratic time, because all readers come back after each change.
package struct WaitingReaders {
  private var waiters: [Waiter<Void>] = []
  /// The length at which cancelled readers are removed.
  private var cleanupLength = Self.firstCleanupLength

  private static let firstCleanupLength = 16

  package init() {}

  /// Adds a reader, in constant time on average.
  package mutating func add(_ waiter: Waiter<Void>) {
    if waiters.count >= cleanupLength {
      waiters.removeAll(where: \.isAnswered)
      cleanupLength = max(Self.firstCleanupLength, 2 * waiters.count)
    }
    waiters.append(waiter)
  }

  /// Removes all readers, and returns them.
  package mutating func takeAll() -> [Waiter<Void>] {
    defer { waiters = [] }
    return waiters
  }
}
