import AionModel

/// One call of a client, or one transaction, and what has become of it.
// Only the scheduler's thread uses it.
final class KeyCall: @unchecked Sendable {
  /// The call for which this task works. Its messages carry it, so that the checker knows which
  /// log entry is whose.
  @TaskLocal static var current: KeyCall?

  let client: ClientProfile
  let steps: [KeyStep]
  let isTransaction: Bool
  /// The index of the hold in whose body it is made.
  let hold: LogIndex?

  /// The places in `KeyChecker.states` of the newest state when it began, and of its own write.
  var firstState = 0
  var ownState: Int?
  /// Orders the beginnings and ends of all calls.
  var begun = 0
  var ended: Int?
  /// Set once its caller was told that it has changed nothing.
  var refusal: ClusterError?
  /// The keys that its client has read since it ended, in calls that began after that.
  var readSince: Set<String> = []

  init(_ steps: [KeyStep], isTransaction: Bool, by client: ClientProfile, in hold: LogIndex?) {
    self.steps = steps
    self.isTransaction = isTransaction
    self.client = client
    self.hold = hold
  }

  var written: Set<String> { Set(steps.flatMap(\.written)) }

  func run(on plane: some CommandProposer) async throws -> [[String]] {
    try await Self.$current.withValue(self) {
      guard isTransaction else { return [try await steps[0].run(on: plane)] }
      let source = (plane as? KeyClient)?.forTransactions ?? plane
      return try await source.atomically(attempts: 6) { edit in
        var answers: [[String]] = []
        for step in steps { answers.append(try await step.run(in: edit, after: answers)) }
        return answers
      }
    }
  }
}

extension KeyCall: CustomStringConvertible {
  var description: String {
    "the \(isTransaction ? "transaction" : "call") \(steps) of \(client.name)"
  }
}

/// What distinguishes one client from another.
struct ClientProfile: Sendable {
  let name: String
  /// Whether its transactions read a copy of the state, as those of a cache do.
  var hasCopy = false
  /// Whether it has the role `keys`, and may only write under `k/a/` and read under `k/b/`.
  var isConfined = false

  var rights: KeyRights? {
    isConfined ? KeyRights(readable: [Array("k/b/".utf8)], writable: [Array("k/a/".utf8)]) : nil
  }

  func mayWrite(_ key: String) -> Bool { !isConfined || key.hasPrefix("k/a/") }
  func mayRead(_ key: String) -> Bool { mayWrite(key) || key.hasPrefix("k/b/") }
}
