import Foundation
import TestSupport
import Testing

@Suite("aionbench counters", .timeLimit(.minutes(5)), .serialized)
struct CountersBenchmarkTests {
  private struct Report: Decodable {
    struct Row: Decodable {
      struct Sample: Decodable { let rounds: [Double] }

      let sample: Sample
      let goal: String?
      let isMet: Bool?
    }

    let rows: [Row]
  }

  /// The goal of each row of a part.
  private static let goals: [(part: String, goals: [String?])] = [
    ("additions", [nil, nil, "at least 1,000"]),
    ("ids", [nil, nil, "at least 80", nil, nil, "at least 80"]),
    ("expiry", ["under 10,000", "under 100", "under 100"]),
    ("lateness", ["under 500", "under 500"]),
    ("scopes", ["under 5", nil]),
    ("gets", [nil, nil, nil]),
  ]

  private let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path

  private func counters(_ arguments: String...) throws -> Program {
    try Program.run(
      "aionbench",
      [
        "counters", "--rounds", "1", "--tasks", "2", "--clients", "2", "--keys", "200",
        "--scopes", "3", "--ttl", "4", "--gets", "20", "--directory", folder,
      ] + arguments,
      // A PATH without etcd, so that the rows are the same on every machine.
      environment: ["PATH": folder])
  }

  @Test("has a figure for every row, and judges those with a goal", .processGroup, arguments: goals)
  func measures(part: String, goals: [String?]) throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let ended = try counters("--only", part, "--json")
    try #require(ended.exitCode == 0, "\(ended.errors)")
    let rows = try JSONDecoder().decode(Report.self, from: Data(ended.outputBytes)).rows
    #expect(rows.map(\.goal) == goals)
    #expect(rows.map { $0.isMet != nil } == goals.map { $0 != nil })
    for row in rows { #expect(row.sample.rounds.count { $0 > 0 } == 1) }
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder) == [])
  }

  @Test("measures the group alone if there is no etcd, and says so", .processGroup)
  func missesEtcd() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let ended = try counters("--only", "group")
    #expect(ended.exitCode == 0, "\(ended.errors)")
    #expect(ended.output.contains("three aiond, 2 at a time: additions a second"))
    #expect(!ended.output.contains("in percent"))
    #expect(ended.output.contains("etcd is left out"))
  }

  @Test("refuses a size of 0 before it makes a folder")
  func refusesZero() throws {
    let refused = try counters("--seconds", "0")
    #expect(refused.exitCode == 64)
    #expect(!FileManager.default.fileExists(atPath: folder))
  }
}
