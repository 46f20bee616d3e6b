import AionCatalog
import AionModel
import Testing

@Suite("Texts name their tables")
struct TableNamingTests {
  @Test(
    "Ids give way to names that are safe to paste, except in users' text",
    arguments: [
      ("seal 2/7/shard-0: late", "seal shop.t/shard-0: late"),
      ("table 2/7, 2/70", "table shop.t, 2/70"),
      (#"put "a \" 2/7 b" in 2/7"#, #"put "a \" 2/7 b" in shop.t"#), ("recover 2/8", "recover 2/8"),
    ])
  func naming(text: String, named: String) {
    #expect(text.namingTables { [7: "shop.t", 8: "shop.$(t)"][$0.relation.rawValue] } == named)
  }
}
