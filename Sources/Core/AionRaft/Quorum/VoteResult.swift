/// The result of an election so far.
package enum VoteResult: Hashable, Sendable {
  case pending
  case won
  case lost
}
