import AionModel
import AionRaft

/// The promises in messages that a member has sent: its votes and its highest term. They must hold
/// even if the member crashes.
struct Promises: Hashable, Sendable {
  /// The highest term in a message that was sent after a sync.
  private(set) var term = Term.zero
  /// The votes that were sent, at most one for each term, in ascending order.
  private var votes: [Vote] = []

  private struct Vote: Hashable, Sendable {
    let term: Term
    let candidate: ReplicaID
  }

  /// Notes the promises in a message that is being sent.
  mutating func note(_ message: Message, waitedForSync: Bool) throws(Violation) {
    switch message.body {
    case .voteReply(let term, .granted):
      try note(Vote(term: term, candidate: message.to), of: message.from)
    case .vote(let term, _, _, _):
      try note(Vote(term: term, candidate: message.from), of: message.from)
    // The sender of these messages has not entered their term yet.
    case .preVote, .preVoteReply(_, .granted): return
    default: break
    }
    if waitedForSync, let told = message.term { term = max(term, told) }
  }

  private mutating func note(_ vote: Vote, of voter: ReplicaID) throws(Violation) {
    let place = votes.firstIndex { $0.term >= vote.term } ?? votes.endIndex
    guard place < votes.endIndex, votes[place].term == vote.term else {
      votes.insert(vote, at: place)
      return
    }
    guard votes[place].candidate == vote.candidate else {
      throw .twoVotes(
        by: voter, in: vote.term, first: votes[place].candidate, second: vote.candidate)
    }
  }
}
