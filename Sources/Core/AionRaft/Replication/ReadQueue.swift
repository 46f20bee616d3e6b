import AionModel

/// Reads that wait at a leader (thesis §6.4).
struct ReadQueue: Hashable, Sendable {
  struct Request: Hashable, Sendable {
    let read: ReadID
    let origin: ReplicaID
  }

  struct Confirmed: Hashable, Sendable {
    let request: Request
    let index: LogIndex
  }

  /// Reads that wait until an entry of the current term is committed.
  private(set) var postponed: [Request] = []
  /// Reads that wait for a quorum to confirm the leader. The first one has the round `confirmed +
  /// 1`.
  private(set) var unconfirmed: [Confirmed] = []
  private(set) var confirmed: UInt64 = 0
  private var answers: [Answer] = []

  private struct Answer: Hashable, Sendable {
    let replica: ReplicaID
    var round: UInt64
  }

  var count: Int { postponed.count + unconfirmed.count }

  /// The round that confirms all waiting reads.
  var latestRound: ReadRound? {
    unconfirmed.isEmpty ? nil : ReadRound(confirmed + UInt64(unconfirmed.count))
  }

  mutating func postpone(_ request: Request) { postponed.append(request) }

  mutating func takePostponed() -> [Request] {
    defer { postponed = [] }
    return postponed
  }

  mutating func add(_ request: Request, at index: LogIndex) -> ReadRound {
    unconfirmed.append(Confirmed(request: request, index: index))
    return ReadRound(confirmed + UInt64(unconfirmed.count))
  }

  /// Records a member's answer. A round that has not begun confirms nothing.
  mutating func answer(from replica: ReplicaID, round: ReadRound) {
    guard let latest = latestRound, round <= latest else { return }
    if let place = answers.firstIndex(where: { $0.replica == replica }) {
      answers[place].round = max(answers[place].round, round.rawValue)
    } else {
      let place = answers.firstIndex { $0.replica > replica } ?? answers.endIndex
      answers.insert(Answer(replica: replica, round: round.rawValue), at: place)
    }
  }

  func answered(_ replica: ReplicaID) -> UInt64 {
    answers.first { $0.replica == replica }?.round ?? 0
  }

  /// Removes and returns all reads that a round confirms.
  mutating func takeConfirmed(through round: UInt64) -> [Confirmed] {
    let round = min(round, confirmed + UInt64(unconfirmed.count))
    guard round > confirmed else { return [] }
    let count = Int(round - confirmed)
    let reads = Array(unconfirmed[..<count])
    unconfirmed.removeFirst(count)
    confirmed += UInt64(count)
    return reads
  }
}
