package import AionModel

/// For how long a holder may run its body, by its own clock.
///
/// The holder counts the TTL from the moment at which it *sent* its last acknowledged write. A
/// rival (`HoldWait`) counts from the moment at which it *saw* that write, which is always later.
/// For example, a renewal with a TTL of 10 s is sent at second 20 and seen at second 22: the holder
/// stops at 30, and the rival waits until 32 and a margin. So the holder stops first, however long
/// messages take, unless the two clocks drift apart by more than that margin.
package struct HoldTerm: Sendable {
  package let ttl: Duration
  package private(set) var end: Duration

  /// - Parameter sent: When the write that has taken the hold was sent.
  package init(ttl: Duration, sent: Duration) {
    self.ttl = ttl
    end = sent + ttl
  }

  /// A renewal is due a quarter of the TTL after the last one was sent. So the hold survives an
  /// outage of the group of up to three quarters of the TTL.
  package var nextRenewal: Duration { end - ttl * 3 / 4 }

  package func isOver(at now: Duration) -> Bool { now >= end }

  /// Extends the term. A renewal that is acknowledged after the term has ended extends nothing,
  /// because the body may have been cancelled already.
  package mutating func noteRenewal(sent: Duration, acknowledged: Duration) {
    if !isOver(at: acknowledged) { end = max(end, sent + ttl) }
  }
}

/// Decides when a rival may take a hold that its owner no longer renews.
package struct HoldWait: Sendable {
  /// What a rival has read from the two keys of a hold. It has their indexes, because those change
  /// with every write, even one of the same value.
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
    // A client may retry through an outage, and then answer without an error. The only sign of that
    // outage is a long gap between two reads, so such a gap restarts the count.
    let longestGap = Self.lookInterval + max(ttl / 2, .seconds(2))
    var first = now
    if let last, last.sight == sight, now - last.newest <= longestGap { first = last.first }
    last = (sight, first, now)
    let left = first + Self.silence(ending: ttl) - now
    return left > .zero ? min(left, Self.lookInterval) : nil
  }

  /// The TTL, and a margin for clocks that drift apart.
  static func silence(ending ttl: Duration) -> Duration {
    ttl + max(ttl / 100, min(ttl / 10, .seconds(1)))
  }

  /// Restarts the count. The group may come back restored or bootstrapped again, and indexes that
  /// were read from the old log cannot be compared with those of the new one.
  package mutating func noteOutage() { last = nil }
}
