import AionCatalog
import AionInspection
import AionModel
import AionText
import Testing

@Suite("The history of a key that is added to, renewed and expires")
struct KeyHistoryTests {
  private let shop: Workshop

  init() throws {
    let key = Array("n".utf8)
    shop = try Workshop()
    try shop.write(
      [
        CommandBatch(.raiseFeatureLevel(to: .newest)),
        CommandBatch(.addToMetadata(key, amount: 5, expiry: .unlessRenewed(within: .seconds(9)))),
        CommandBatch(.renewMetadata(key, expecting: 2)),
        CommandBatch(.expireMetadata(key, in: .cluster, since: 2)),
        CommandBatch([.expireMetadata(key, in: .cluster, since: 2), .addToMetadata(key, amount: 2)]
        ),
        CommandBatch(.expireMetadata(key, in: .cluster, since: 3)),
      ], commit: 6)
  }

  private func events() throws -> [ObjectEvent] {
    let range = MetadataRange(only: MetadataKey(database: .cluster, bytes: Array("n".utf8)))
    var history = try KeyHistory(of: [range], in: try shop.data(), ChangeSelection())
    var events: [ObjectEvent] = []
    while let step = try history.next() { events += history.events(of: step) }
    return events
  }

  @Test("Renewals and skipped expiries are left out")
  func leftOut() throws {
    #expect(try events().map(\.index) == [2, 5, 6])
    #expect(try events().map(\.commands.count) == [1, 1, 1])
  }

  @Test("An addition shows the new value")
  func addition() throws {
    let event = try #require(try events().first { $0.index == 5 })
    #expect(event.words.contains(#"changed metadata "n": 5 → 7  (with: add 2 to metadata "n")"#))
  }

  @Test("An expiry is told apart from a deletion")
  func expiry() throws {
    let event = try #require(try events().last)
    #expect(event.words.contains(#"expired metadata "n": 7"#))
    #expect(event.fields["change"] == .text("expired"))
  }

  @Test("A dump with outcomes has sums and skipped expiries")
  func dump() throws {
    let lines = try shop.dump { $0.hasOutcomes = true }.lines
    #expect(lines.contains { $0.hasSuffix("(sum 5)") })
    #expect(lines.contains { $0.hasSuffix("(sum 7) (1 expiry skipped)") })
  }
}
