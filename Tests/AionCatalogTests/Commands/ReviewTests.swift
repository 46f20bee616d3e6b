import AionCatalog
import AionModel
import TestSupport
import Testing

@Suite("The review of commands by the catalog alone")
struct ReviewTests {
  private static let key = ShardKey.orders(0)
  private var machine: Machine

  init() throws {
    machine = try .shop(with: .raiseFeatureLevel(to: 3))
    try machine.apply(CommandBatch(["a", "b", "c"].flatMap { Command.host($0) }))
    try machine.apply(.hostedTable())
  }

  private static let severities: [(Command, [Review.Severity])] = [
    (.createDatabase("shop "), [.mistake]), (.createDatabase("other"), []),
    (.setPolicy(PlacementPolicy(name: "five", voters: 5)), [.mistake]),
    (.dropTable(.orders), [.notice]), (.dropKeeping(.table(.orders)), []),
    (.changeShard(key, to: .placements([.leader("a")])), [.caution]),
    (.changeShard(key, to: .survivor), [.risk]),
  ]

  @Test("Each finding has its severity", arguments: severities)
  func severity(of command: Command, expected: [Review.Severity]) {
    #expect(machine.snapshot.review([command]).findings.map(\.severity) == expected)
    #expect(command.needsReview == !expected.isEmpty)
  }

  @Test(
    "An embedder hears of a lost quorum, too",
    arguments: [Command.markNode("c", live: false), .rebuildCopy(key, on: "c")])
  mutating func quorum(_ command: Command) throws {
    #expect(machine.snapshot.cautions(about: command) == [])
    try machine.apply(.markNode("b", live: false))
    #expect(machine.snapshot.cautions(about: command).joined().contains("quorum"))
  }

  @Test("An undrop names the shards that were added to its database meanwhile")
  mutating func undrop() throws {
    try machine.apply(.dropKeeping(.database(2)))
    #expect(machine.snapshot.cautions(about: .undrop(.database(2))) == [])
    try machine.apply(
      .upsertShard(ShardDescriptor(key: .orders(7), placements: [.leader("a", of: 7)])))
    #expect(machine.snapshot.cautions(about: .undrop(.database(2))).joined().contains("shard-7"))
  }

  @Test("Of a long batch it says how much it has left out, and still counts the marks")
  func limit() {
    let slow = [Command](repeating: .attachPolicy(nil, to: .cluster), count: 20)
    let marks: [Command] = [.markNode("a", live: false), .markNode("b", live: false)]
    let review = machine.snapshot.review(slow + marks)
    #expect(review.findings.map(\.severity) == [.risk, .notice])
    #expect(review.warnings.last?.hasPrefix("4 of the commands were not reviewed") == true)
  }

  @Test("No endangered shard is left out")
  func endangered() {
    let forced = [Command](repeating: .changeShard(Self.key, to: .survivor), count: 300)
    #expect(machine.snapshot.review(forced).endangered.count == 300)
  }
}
