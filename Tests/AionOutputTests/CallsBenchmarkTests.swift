import Foundation
import TestSupport
import Testing

@Suite("aionbench calls", .timeLimit(.minutes(5)))
struct CallsBenchmarkTests {
  private let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path

  private func calls(_ arguments: String...) throws -> Program {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    return try Program.run(
      "aionbench",
      ["calls", "--rounds", "2", "--milliseconds", "1", "--directory", folder] + arguments)
  }

  @Test("has a row for every call, with the rounds of both sides")
  func measures() throws {
    let ended = try calls("--keys", "1500", "--order", "random", "--value-size", "20", "--json")
    #expect(ended.exitCode == 0, "\(ended.errors)")
    let report = try JSONSerialization.jsonObject(with: Data(ended.outputBytes))
    let rows = try #require((report as? [String: Any])?["rows"] as? [[String: Any]])
    for side in ["ours", "other"] {
      let rounds = rows.map { (($0[side] as? [String: Any])?["rounds"] as? [Double])?.count }
      #expect(rounds == [2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 1])
    }
  }

  @Test("shows only the rows that were asked for")
  func selectsRows() throws {
    let ended = try calls("--keys", "200", "--only", "get", "key-page")
    #expect(ended.exitCode == 0, "\(ended.errors)")
    #expect(ended.output.contains("a get"))
    #expect(ended.output.contains("a page of 100 keys"))
    #expect(!ended.output.contains("loading"))
  }

  @Test("refuses a value that is smaller than the JSON of its three fields")
  func refusesSmallValue() throws {
    let refused = try calls("--value-size", "19")
    #expect(refused.exitCode == 64)
    #expect(refused.errors.contains("value-size: 20 to 512000"))
  }
}
