import AionRPC
import Testing

@Suite("The review over the network")
struct ReviewRequestTests {
  private struct AbsentLeader: LeaderClient {
    let refusal = ClusterError.unreachable(reason: "gone")

    func askLeader<Asked: LeaderRequest>(_ request: Asked) throws(ClusterError) -> Asked.Answer {
      throw refusal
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

  @Test("An outage is no review without findings")
  func outage() async {
    let leader = AbsentLeader()
    await #expect(throws: leader.refusal) {
      try await leader.review(commands)
    }
  }
}
