/// Group commit: the number of writes that are proposed together, and the delay while there are
/// fewer (the commit delay).
///
/// A batch of any size costs each member a sync and several thread switches. So while writes are in
/// flight, new ones wait until they are twice as many as those. With many concurrent writers, new
/// writes wait until all writers that were just answered have written again. The first write after
/// a pause is not delayed, and a single writer never waits
/// (Docs/Internals/Decisions.md, 30).
package struct GroupCommit: Sendable {
  /// When so many writes wait, they are proposed without delay.
  package var count: Int
  /// The time after which fewer writes are proposed, too.
  package var delay: Duration

  package init(count: Int, delay: Duration) {
    precondition(count > 0, "no writes are no batch")
    self.count = count
    self.delay = delay
  }

  /// - Parameters:
  ///   - underWay: Writes in flight: proposed and not answered.
  ///   - writers: The expected writers, with the commit delay. A delay of 0 turns group commit off.
  package init(underWay: Int, writers: ExpectedWriters) {
    let count = writers.areMany ? writers.count : max(1, underWay * 2)
    self.init(
      count: writers.delay > .zero ? min(count, Self.largestCount) : 1, delay: writers.delay)
  }

  /// A batch never waits for more writes. Its fixed cost is small by then, and the next batch is
  /// received while this one is replicated.
  package static let largestCount = 512

  /// No write is delayed. Writes that are queued together still share a sync.
  package static let none = GroupCommit(count: 1, delay: .zero)

  /// The same for a queue that holds at most `limit` writes.
  func within(_ limit: Int) -> GroupCommit {
    GroupCommit(count: max(1, min(count, limit)), delay: delay)
  }
}
