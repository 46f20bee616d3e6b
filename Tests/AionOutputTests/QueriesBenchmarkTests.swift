import Foundation
import Testing

@Suite("aionbench queries", .timeLimit(.minutes(5)))
struct QueriesBenchmarkTests {
  @Test("has a figure for every kind of query, round by round")
  func measures() throws {
    let file = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path
    defer { try? FileManager.default.removeItem(atPath: file) }
    let ended = try Outcome(
      of: "aionbench",
      ["queries", "--shards", "80", "--queries", "2", "--rounds", "2", "--json"], into: file)
    #expect(ended.exitCode == 0, "\(ended.errors)")
    let report = try JSONSerialization.jsonObject(with: Data(contentsOf: URL(filePath: file)))
    let kinds = try #require((report as? [String: [[String: Any]]])?["queries"])
    #expect(kinds.count == 10)
    for kind in kinds { #expect((kind["rounds"] as? [Double])?.filter { $0 > 0 }.count == 2) }
  }
}
