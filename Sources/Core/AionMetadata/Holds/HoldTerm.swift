package import AionModel

/// For how long a holder may run its body, by its own clock.
///
/// It counts from *sending* its last acknowledged write, and a rival (`HoldWait`) from *seeing*
/// that write, which is later. So the term ends first, however long messages take, unless the rates
/// of the two clocks differ by more than the rival's margin.
package struct HoldTerm: Sendable {
  package let ttl: Duration
  package private(set) var end: Duration

  /// - Parameter sent: When the write that has taken the hold was sent.
  package init(ttl: Duration, sent: Duration) {
    self.ttl = ttl
    end = sent + ttl
  }

  /// An outage of the group may then last three quarters of the TTL.
  package var nextRenewal: Duration { end - ttl * 3 / 4 }

  package func isOver(at now: Duration) -> Bool { now >= end }

  /// A term that is over stays so, because its body may have been cancelled.
  package mutating func noteRenewal(sent: Duration, acknowledged: Duration) {
    if !isOver(at: acknowledged) { end = max(end, sent + ttl) }
  }
}

/// Decides when a rival may take a hold that its owner no longer renews.
package struct HoldWait: Sendable {
  /// The two keys of a hold. A write shows in its index, also if the value is the same.
  package struct Sight: Hashable, Sendable {
    package let owner: HoldOwner
    package let taken: LogIndex
    package let renewed: LogIndex?

    package init(owner: HoldOwner, taken: LogIndex, renewed: LogIndex?) {
      self.owner = owner
      self.taken = taken
      self.renewed = renewed
    }
  }

  /// The longest time between two looks.
  package static var lookInterval: Duration { .milliseconds(500) }

  private var last: (sight: Sight, first: Duration, newest: Duration)?

  package init() {}

  /// - Parameter now: A time after the read has been answered.
  /// - Returns: The time until the next look; nil if the hold may be taken, provided that both keys
  ///   are still the same.
  package mutating func pause(after sight: Sight, at now: Duration) -> Duration? {
    let ttl = sight.owner.ttl
    // A client may sit out an outage without an error, and then has only the gap to go by.
    let longestGap = Self.lookInterval + max(ttl / 2, .seconds(2))
    var first = now
    if let last, last.sight == sight, now - last.newest <= longestGap { first = last.first }
    last = (sight, first, now)
    let margin = max(ttl / 100, min(ttl / 10, .seconds(1)))
    let left = first + ttl + margin - now
    return left > .zero ? min(left, Self.lookInterval) : nil
  }

  /// The group may come back with another log, in which an old sight means nothing.
  package mutating func noteOutage() { last = nil }
}
