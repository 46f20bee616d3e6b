import AionModel

// Timeouts that grow on slow disks and links (Docs/Reference/Settings.md, "Slow disks and links").
// No rule of safety depends on them, except the lease of `ReadMode.lease`.

/// The two reasons for a longer election timeout. The larger one counts.
struct Stretch: Hashable, Sendable {
  /// Doubles with each term that commits nothing, and halves while a term that has committed lasts.
  var factor = 1
  var ticksSinceShrinking = 0
  /// The ticks that the measured delays of the group call for.
  var measured = 0
  /// Whether this member has put off its own campaign for another one's in this term.
  var hasYielded = false
}

extension RaftCore {
  /// `RaftOptions.electionTicks`, as far as it is stretched now.
  package var electionTicks: Int {
    let wanted = max(options.electionTicks * stretch.factor, stretch.measured)
    return min(wanted, options.electionTicks * longestStretch)
  }

  /// Stretches another timeout by as much as the election timeout.
  package func stretched(_ ticks: Int) -> Int {
    electionTicks == options.electionTicks ? ticks : ticks * electionTicks / options.electionTicks
  }

  /// Keeps the election timeout at so many ticks at least, within the cap.
  package mutating func stretchElectionTimeout(to ticks: Int) { stretch.measured = ticks }

  /// A leader with a longer timeout than its followers would read by a lease that has ended.
  private var longestStretch: Int { options.readMode == .lease ? 1 : options.longestStretch }

  /// Call it before this member leaves its term. A member that is cut off stays in its term, by
  /// PreVote, so it campaigns as promptly as ever when it is back.
  mutating func stretchIfTermWasFruitless() {
    stretch.hasYielded = false
    stretch.ticksSinceShrinking = 0
    if !hasCommittedInTerm { stretch.factor = min(stretch.factor * 2, longestStretch) }
  }

  mutating func shrinkIfDue() {
    guard stretch.factor > 1, leader != nil, hasCommittedInTerm else { return }
    stretch.ticksSinceShrinking += 1
    guard stretch.ticksSinceShrinking >= options.electionTicks * stretch.factor else { return }
    stretch.ticksSinceShrinking = 0
    stretch.factor /= 2
  }

  /// Whether the election in which this member has voted may still succeed. A rival with a shorter
  /// timeout must not end it.
  var awaitsSlowElection: Bool {
    electionTicks > options.electionTicks && vote != nil && !hasCommittedInTerm
      && roleName != .preCandidate && ticksSinceContact < electionTicks
  }

  /// Puts off the own campaign after a PreVote was granted, because slow campaigns overlap and
  /// split the vote. Of two rivals with equal logs, the higher ID yields. It does so once in a
  /// term, since the other member may never hear the answer.
  mutating func giveWay(to candidate: ReplicaID, last: LogPosition) {
    guard electionTicks > options.electionTicks, !stretch.hasYielded else { return }
    switch role {
    case .candidate, .leader: return
    case .preCandidate:
      guard last > log.last || candidate < id else { return }
    case .follower: break
    }
    becomeFollower(in: term, of: nil)
    stretch.hasYielded = true
  }
}
