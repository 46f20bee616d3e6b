import Foundation
import TestSupport
import Testing

@Suite("aionbench queries", .timeLimit(.minutes(5)))
struct QueriesBenchmarkTests {
  @Test("has a figure for every kind of query, round by round")
  func measures() throws {
    let ended = try Program.run(
      "aionbench",
      ["queries", "--shards", "80", "--queries", "2", "--rounds", "2", "--json"])
    #expect(ended.exitCode == 0, "\(ended.errors)")
    let report = try JSONSerialization.jsonObject(with: Data(ended.outputBytes))
    let kinds = try #require((report as? [String: [[String: Any]]])?["queries"])
    #expect(kinds.count == 10)
    for kind in kinds { #expect((kind["rounds"] as? [Double])?.filter { $0 > 0 }.count == 2) }
  }
}
