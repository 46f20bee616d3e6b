import AionModel

/// Proposals that are in the log and not yet applied, oldest first.
struct PendingProposals<Command: Sendable> {
  struct Proposal {
    var position: LogPosition
    var id: SubmissionID
    /// The submissions that were proposed together, and the place of this one. Sharing them costs
    /// less than a copy of the command.
    var submissions: [Submission<Command>]
    var place: Int
  }

  private var proposals: [Proposal] = []
  /// The number of proposals at the front that were taken. They are removed once they are more than
  /// half.
  private var head = 0

  var commands: [Command] { proposals[head...].map { $0.submissions[$0.place].command } }

  mutating func append(_ proposal: Proposal) { proposals.append(proposal) }

  /// Removes and returns the proposal that became the entry at `position`.
  ///
  /// Earlier proposals, and one with the same index and another term, were replaced by other
  /// entries and will never be applied. `replaced` receives them.
  mutating func take(
    at position: LogPosition, replaced: (SubmissionID) -> Void
  ) -> Proposal? {
    while head < proposals.count, proposals[head].position.index <= position.index {
      let first = proposals[head]
      // A taken proposal may stay in the array for long, and must not hold its commands meanwhile.
      proposals[head].submissions = []
      advanceHead()
      if first.position == position { return first }
      replaced(first.id)
    }
    return nil
  }

  /// Removes and returns the proposals from `index` on.
  mutating func takeAll(from index: LogIndex = .zero) -> ArraySlice<Proposal> {
    let place = proposals[head...].firstIndex { $0.position.index >= index } ?? proposals.endIndex
    defer {
      proposals.removeSubrange(place...)
      if head == proposals.count {
        proposals = []
        head = 0
      }
    }
    return proposals[place...]
  }

  private mutating func advanceHead() {
    head += 1
    if head == proposals.count {
      proposals.removeAll(keepingCapacity: true)
      head = 0
    } else if head > 1_024, head * 2 > proposals.count {
      proposals.removeSubrange(..<head)
      head = 0
    }
  }
}
