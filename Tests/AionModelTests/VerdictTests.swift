import AionModel
import Testing

@Suite("The verdict, from facts")
struct VerdictTests {
  /// Three members, and shards that outlive a zone.
  private var facts: ClusterFacts

  init() {
    var shards = ShardHealth()
    shards.conditions = ShardHealth.Conditions()
    shards.tolerance = LossTolerance()
    shards.tolerance?.zones = 3
    facts = ClusterFacts(shards)
    facts.members = [.init(1, name: "a"), .init(2, name: "b"), .init(3, name: "c")]
    facts.members[0].leads = true
  }

  @Test(
    "Each cause that is a problem has a finding of its own",
    arguments: ShardCondition.Cause.allCases)
  mutating func cause(_ cause: ShardCondition.Cause) {
    var counts = CauseCounts()
    counts[cause] = 2
    facts.shards.count(shards: counts, replicas: counts)
    let verdict = facts.judged().verdict
    #expect(verdict.level == (cause <= .noLeader ? .critical : cause < .change ? .warning : .well))
    #expect(verdict.findings.map(\.subject) == (cause < .change ? [.shards(cause)] : []))
  }

  @Test("A finding keeps its level, whatever its words")
  mutating func level() {
    facts.shards.warn("first")
    facts.shards.warn("second", .critical)
    #expect(facts.judged().health.reasons == ["second", "first"])
  }

  @Test("A zone that is down stands before the shards that it stops, and a restore before that")
  mutating func causes() {
    var counts = CauseCounts()
    counts[.noQuorum] = 2
    facts.shards.count(shards: counts, replicas: counts)
    facts.shards.findings = [.init("other"), ClusterVerdict.Finding("zone").asCause]
    #expect(facts.judged().verdict.level == .critical)
    facts.shards.warn("restore", about: .restore, .critical)
    let (verdict, health) = facts.judged()
    let starts = verdict.findings.map { $0.text.prefix(while: \.isLetter) }
    #expect(starts == ["restore", "zone", "shards", "other"])
    let reasons = health.reasons?.map { $0.prefix(while: \.isLetter) }
    #expect(reasons == ["restore", "shards", "zone", "other"], "programs get the worst first")
  }

  @Test("The advice for a discredited catalog stands once")
  mutating func advice() {
    facts.shards.catalog = .discredited
    facts.shards.warn("run aiond restore", .critical)
    facts.strayHosts = ["n1"]
    #expect(facts.judged().health.warnings.count { $0.contains("aiond restore") } == 1)
  }

  @Test("A member that cannot write is critical only if it leads", arguments: [0, 1])
  mutating func member(place: Int) {
    facts.members[place].problem = "its disk is full"
    facts.members[place].works = false
    #expect(facts.judged().verdict.level == (place == 0 ? .critical : .warning))
  }

  @Test("Shards need the same if only their keys differ")
  func remedy() {
    let inner: Remedy = "recover \(ShardKey(database: 1, relation: 2, shard: 3))"
    let remedy: Remedy = "bring back \("1/2"), or \(inner)"
    #expect(remedy.description == "bring back 1/2, or recover 1/2/shard-3")
    #expect(remedy.pattern == "bring back 1/2, or recover ")
  }

  /// A letter is a member's zone, `?` a member without one, and `-` one that is down.
  private mutating func place(_ members: String) {
    facts.members = members.enumerated().map { place, zone in
      var member = ClusterFacts.Member(ReplicaID(UInt64(place + 1)), name: "m\(place + 1)")
      member.leads = place == 0
      member.zone = zone.isLetter ? "\(zone)" : nil
      member.answers = zone != "-"
      member.works = member.answers
      return member
    }
  }

  @Test(
    "What can be lost counts the members",
    arguments: [
      ("abc", "zone", "you can lose any one zone, or any one node"),
      ("aabbc", "zone", "or any one node"), ("abcd?", "zone", "or any one node"),
      ("ab?", "zone", "the zone of m3 is not known (aiond --zone)"),
      ("aab", "node", "no zone: zone a has 2 of 3 working members"),
      ("aa?", "node", "zone a has 2 of 3 working members"),
      ("aabc-", "node", "zone a has 2 of 4 working members"),
      ("ab-", "node", "cannot spare a member (2 of 3 work)"),
      ("abc-", "node", "(3 of 4 work)"), ("a", "node", "(it has only one)"),
    ])
  mutating func loss(members: String, level: String, words: String) throws {
    place(members)
    let tolerance = try #require(facts.judged().health.tolerance)
    #expect(tolerance.level.rawValue == level)
    #expect(tolerance.summary.hasSuffix(words))
  }

  @Test("A learner is no reserve")
  mutating func learner() {
    place("ab-d")
    facts.members[3].votes = false
    #expect(facts.judged().health.tolerance?.level == .node)
  }

  @Test(
    "A dead member beside its successor is named, with the command", arguments: ["ab-", "ab-c"])
  mutating func replaced(members: String) {
    place(members)
    let isNamed = facts.judged().health.warnings.joined().hasSuffix("aionctl members remove 3")
    #expect(isNamed == (members.count == 4))
  }

  @Test("The first certificate of a node to expire is named")
  mutating func certificates() {
    facts.expiringNodes = ["n1": .epoch.later(by: .seconds(9)), "n2": .epoch]
    #expect(facts.judged().verdict.findings.map(\.subject) == [.node("n2")])
  }

  @Test(
    "Stray hosts are critical if they outnumber the known ones",
    arguments: [(1, 0), (3, 1), (1, 1), (1, 3)])
  mutating func strays(count: Int, known: Int) {
    facts.strayHosts = Array((["n1", "n2", "n3"] as [NodeID]).prefix(count))
    facts.knownHostCount = known
    let health = facts.judged().health
    #expect(health.verdict == (count > known ? .critical : .warning))
    #expect(health.catalog == (count > known ? .discredited : nil))
  }
}
