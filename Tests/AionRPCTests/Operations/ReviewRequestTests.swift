import AionRPC
import Testing

@Suite("The review over the network")
struct ReviewRequestTests {
  /// Knows only the request of release 0.5.0, if any.
  private struct EarlierLeader: LeaderClient {
    var risks: Review?
    var refusal = ClusterError.other(sqlState: "0A000", message: "unknown")

    func askLeader<Asked: LeaderRequest>(_ request: Asked) throws(ClusterError) -> Asked.Answer {
      guard request is RiskRequest, let answer = risks as? Asked.Answer else { throw refusal }
      return answer
    }
  }

  private let commands: [Command] = [.renameDatabase(2, to: " a"), .markNode("a", live: false)]

  @Test("It crosses the wire, and a mistake keeps its error")
  func wire() throws {
    var review = ClusterSnapshot().review(commands)
    review.findings.append(Review.Finding(.caution, "text"))
    review.endangered = [ShardKey(database: 1, relation: 2, shard: 3)]
    review.hasReports = true
    #expect(try Review(decoding: review.encoded()) == review)
    let request = ReviewRequest(of: commands).encoded()
    #expect(Request(request, timeout: .zero).further?.encoded() == request)
  }

  @Test("Under an earlier leader, the state and that leader's risks make one review")
  func earlier() async throws {
    var risks = Review()
    risks.findings = [Review.Finding(.risk, "no quorum")]
    let both = try await EarlierLeader(risks: risks).review(commands) { ClusterSnapshot() }
    #expect(both.findings.map(\.severity) == [.mistake, .risk])
    let mark = try await EarlierLeader(risks: risks).review([commands[1]]) {
      throw ClusterError.closed
    }
    #expect(mark == risks, "it needs no state")
    let own = try await EarlierLeader().review(commands) { ClusterSnapshot() }
    #expect(own.findings.map(\.severity) == [.mistake])
  }

  @Test("An outage is no review without findings")
  func outage() async {
    let leader = EarlierLeader(refusal: .unreachable(reason: "gone"))
    await #expect(throws: leader.refusal) {
      try await leader.review(commands) { ClusterSnapshot() }
    }
  }
}
