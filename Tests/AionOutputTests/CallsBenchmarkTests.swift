import ClusterRig
import Foundation
import TestSupport
import Testing

@Suite("aionbench calls", .timeLimit(.minutes(5)), .serialized)
struct CallsBenchmarkTests {
  private struct Report: Decodable {
    struct Table: Decodable {
      let interface: String
      let sides: [String]
      let rows: [Row]
    }

    struct Row: Decodable {
      struct Sample: Decodable { let rounds: [Double] }

      let call: String
      let ours: Sample
      let other: Sample?
    }

    let tables: [Table]
  }

  private static let reads = ["get", "read-four", "key-page", "value-page", "count", "all-values"]
  private static let writes = ["one-key", "put", "delete"]
  private static let served: [(interface: String, calls: [String])] = [
    ("swift", ["load"] + reads + writes + ["memory", "opening", "deletion"]),
    ("http", ["load"] + reads + writes + ["memory", "deletion"]),
    ("aionctl", reads + ["put", "delete", "snapshot", "deletion", "import"]),
  ]

  private let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path

  private func calls(_ arguments: String...) throws -> Program {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    return try Program.run(
      "aionbench",
      ["calls", "--rounds", "2", "--milliseconds", "1", "--directory", folder] + arguments)
  }

  private func table(of ended: Program) throws -> Report.Table {
    try #require(ended.exitCode == 0, "\(ended.errors)")
    return try #require(
      JSONDecoder().decode(Report.self, from: Data(ended.outputBytes)).tables.first)
  }

  @Test("has a row for every embedded call, with the rounds of both sides")
  func measures() throws {
    let rows = try table(
      of: calls("--keys", "1500", "--order", "random", "--value-size", "20", "--json")
    ).rows
    let rounds = Array(repeating: 2, count: 12) + [1]
    #expect(rows.map(\.ours.rounds.count) == rounds)
    #expect(rows.compactMap(\.other?.rounds.count) == rounds)
  }

  @Test("has a table for each shape of keys and values, and one for growth")
  func shapesAndGrowth() throws {
    let ended = try calls("--shapes", "--growth", "--keys", "600", "--json")
    try #require(ended.exitCode == 0, "\(ended.errors)")
    let tables = try JSONDecoder().decode(Report.self, from: Data(ended.outputBytes)).tables
    #expect(
      tables.map(\.interface) == ["counters", "timers", "orders", "labels", "series", "growth"])
    #expect(tables.map { $0.rows.count { $0.other != nil } } == [5, 5, 5, 5, 5, 15])
  }

  @Test("has the tables of the shapes for a client, too")
  func shapesThroughClient() throws {
    let ended = try calls("--shapes", "--through", "swift", "--keys", "200", "--json")
    try #require(ended.exitCode == 0, "\(ended.errors)")
    let tables = try JSONDecoder().decode(Report.self, from: Data(ended.outputBytes)).tables
    #expect(tables.map(\.sides) == Array(repeating: ["client", "embedded"], count: 5))
  }

  @Test("has the rows of a served interface, beside etcd if that is installed", arguments: served)
  func measuresServers(interface: String, expected: [String]) throws {
    let table = try table(of: calls("--through", interface, "--keys", "1500", "--json"))
    #expect(table.interface == interface)
    #expect(table.rows.map(\.call) == expected)
    let compared = table.sides.count == 2 ? expected.filter { $0 != "import" } : []
    #expect(table.rows.filter { $0.other != nil }.map(\.call) == compared)
  }

  @Test(
    "loads and lists values that need several requests for a page", arguments: ["swift", "http"])
  func largeValues(interface: String) throws {
    let ended = try calls(
      "--through", interface, "--keys", "101", "--value-size", "50000", "--only", "value-page",
      "all-values", "--json")
    #expect(try table(of: ended).rows.map(\.call) == ["value-page", "all-values"])
  }

  @Test("compares a restart and an import with those of other programs")
  func comparesReleases() throws {
    let programs = URL(filePath: try #require(ProgramPath.find("aiond")))
      .deletingLastPathComponent()
    let table = try table(of: calls("--released", programs.path, "--keys", "200", "--json"))
    #expect(table.rows.map(\.call) == ["opening", "import"])
    #expect(table.rows.map(\.other?.rounds.count) == [2, 2])
  }

  @Test("refuses a row that no chosen table has")
  func refusesForeignRow() throws {
    let refused = try calls("--only", "snapshot")
    #expect(refused.exitCode == 64)
    #expect(refused.errors.contains("no chosen table has the row snapshot"))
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
