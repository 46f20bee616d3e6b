package import AionModel

/// Options of a member. Times are in ticks; the caller decides how long a tick is.
package struct RaftOptions: Hashable, Sendable {
  /// The shortest election timeout: a follower that hears from no leader for this time, plus up to
  /// `electionJitterTicks`, campaigns.
  package var electionTicks = 10
  /// The number of different election timeouts, from `electionTicks` up. With 1, all are equal.
  package var electionJitterTicks = 10
  /// The number of ticks between two heartbeats of a leader.
  package var heartbeatTicks = 1
  /// Asks the voters before it campaigns, so that a member that was cut off does not disrupt the
  /// group (thesis §9.6).
  package var preVote = true
  /// A leader that hears from no quorum for an election timeout steps down. Followers grant no vote
  /// while they hear from a leader (thesis §6.2, §4.2.3).
  package var checkQuorum = true
  package var readMode = ReadMode.safe
  package var removedLeader = RemovedLeader.handsOver
  /// Whether a follower forwards proposals to the leader. If not, it refuses them with the leader's
  /// ID.
  package var forwardsProposals = true
  /// Whether a membership change is checked against the current membership when it is proposed.
  package var checksConfigurationChanges = true

  /// The size of the entries in one message. A single larger entry is still sent.
  package var maximumMessageSize = ByteCount.mebibytes(1)
  /// The size of the entries that are handed out and not yet applied. A single larger entry is
  /// still handed out.
  package var maximumApplyingSize = ByteCount.mebibytes(64)
  /// The size of the payloads that a leader holds and has not yet applied. Above it, proposals are
  /// refused.
  package var maximumUncommittedSize = ByteCount.mebibytes(256)
  /// The number of reads that wait at a leader. Above it, reads are refused.
  package var maximumWaitingReads = 65_536
  /// The number of unacknowledged appends to one follower.
  package var maximumInflightMessages = 256
  /// The size of the unacknowledged appends to one follower.
  package var maximumInflightSize = ByteCount.mebibytes(64)

  /// The factor by which the election timeout may grow on slow disks and links.
  package var longestStretch = 1

  package init() {}

  /// How a leader makes sure, before it answers a read, that there is no other leader.
  package enum ReadMode: Hashable, Sendable {
    /// A read waits until a quorum has confirmed the leader (thesis §6.4).
    case safe
    /// The leader trusts its lease. This requires `checkQuorum`, and clocks that run at nearly the
    /// same rate.
    case lease
  }

  /// What a leader does once it has applied a membership change that removes or demotes it.
  package enum RemovedLeader: Hashable, Sendable {
    /// Continues to lead, without counting itself.
    case stays
    case stepsDown
    /// Steps down and asks the voter with the longest log to campaign at once.
    case handsOver
  }

  /// No limit.
  package static let unlimited = ByteCount(Int.max)

  /// The first invalid option, with its limits; `nil` if all are valid.
  var complaint: String? {
    if heartbeatTicks < 1 { return "heartbeatTicks is \(heartbeatTicks), must be at least 1" }
    if electionTicks <= heartbeatTicks {
      return "electionTicks is \(electionTicks), must be above heartbeatTicks (\(heartbeatTicks))"
    }
    if electionJitterTicks < 1 {
      return "electionJitterTicks is \(electionJitterTicks), must be at least 1"
    }
    if maximumInflightMessages < 1 {
      return "maximumInflightMessages is \(maximumInflightMessages), must be at least 1"
    }
    if maximumInflightSize < maximumMessageSize {
      return "maximumInflightSize is \(maximumInflightSize), must be at least maximumMessageSize"
        + " (\(maximumMessageSize))"
    }
    if maximumWaitingReads < 1 {
      return "maximumWaitingReads is \(maximumWaitingReads), must be at least 1"
    }
    if readMode == .lease, !checkQuorum { return "readMode .lease needs checkQuorum" }
    return nil
  }
}
