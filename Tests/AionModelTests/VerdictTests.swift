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
}
