/// How often each rare case has occurred, in one run or in many. A simulation that never meets a
/// case tests nothing about it.
package struct CoverageMarks: Hashable, Sendable {
  /// The cases that are counted, beside the injected faults.
  package enum Mark: String, Hashable, Sendable, CaseIterable {
    // Elections
    case election
    case voteRefused = "vote refused"
    case preVoteRefused = "pre-vote refused"
    case leaderCrash = "leader crashed"
    case leadershipHandedOver = "leadership handed over"
    // Logs
    case appendRejected = "append rejected"
    case truncation = "log truncated"
    case entriesRead = "entries read for a follower"
    case crashInCall = "crash while a disk was busy"
    case restart = "restart with a log"
    case tornTail = "torn tail dropped"
    case leftovers = "leftovers removed"
    case openingFailed = "opening failed for now"
    case poisoned = "node stopped by its disk"
    case damageFound = "damage found at opening"
    case recovering = "recovery under way"
    case recoveryAtRunTime = "recovery begun at run time"
    case recoveryEnded = "recovery ended"
    case olderSnapshot = "fell back to an older snapshot"
    // Snapshots
    case snapshotWritten = "snapshot written"
    case snapshotFailed = "snapshot not written"
    case snapshotOffered = "snapshot offered"
    case snapshotChunkSent = "snapshot chunk sent"
    case snapshotRefused = "snapshot refused"
    case snapshotInstalled = "snapshot installed"
    // Members
    case membershipChanged = "membership changed"
    case jointConfiguration = "joint configuration"
    case wipedMemberRefused = "wiped replica refused"
    case replacement = "lost replica replaced"
    // Clients
    case written = "write applied"
    case refusedByState = "write refused by the state"
    case read = "read answered"
    case clientTimeout = "client heard nothing"
    case clientRepeats = "client asked again"
    case outcomeUnknown = "outcome unknown"
    case answerLost = "answer lost"
    case gaveUp = "client gave up"
  }

  private var counts: [Int]
  private var faults: [Int]

  package init() {
    counts = Array(repeating: 0, count: Mark.allCases.count)
    faults = Array(repeating: 0, count: FaultKind.allCases.count)
  }

  package subscript(mark: Mark) -> Int {
    Mark.allCases.firstIndex(of: mark).map { counts[$0] } ?? 0
  }

  package subscript(fault: FaultKind) -> Int { faults[Int(fault.concern) - 100] }

  mutating func note(_ mark: Mark, if hasOccurred: Bool = true) {
    guard hasOccurred, let place = Mark.allCases.firstIndex(of: mark) else { return }
    counts[place] += 1
  }

  mutating func note(_ fault: FaultKind, times: Int = 1) {
    faults[Int(fault.concern) - 100] += times
  }

  mutating func note<Outcome, Answer>(_ ending: Ending<Outcome, Answer>) {
    switch ending {
    case .applied(_, .success, _): note(.written)
    case .applied(_, .failure, _): note(.refusedByState)
    case .answered: note(.read)
    case .notDone, .unknown: note(.gaveUp)
    }
  }

  /// Adds the counts of another run.
  package mutating func add(_ other: CoverageMarks) {
    for place in counts.indices { counts[place] += other.counts[place] }
    for place in faults.indices { faults[place] += other.faults[place] }
  }
}
