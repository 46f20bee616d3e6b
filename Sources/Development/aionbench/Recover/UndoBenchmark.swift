import AionCluster
import AionOutput
import ArgumentParser
import Foundation

struct UndoBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "undo",
    abstract: "Find who has deleted a prefix of an embedded store, and undo that.",
    discussion: """
      Each change is a log entry, and each key is written five times. In each round a program then \
      deletes 5,020 keys one by one, and aionlog history and aionctl metadata undo bring them back.
      """)

  @Option(help: "The changes before the deletion.") var changes = 1_000_000
  @Option(help: "Rounds; the median counts.") var rounds = 3
  @Option(help: "Where to make a folder, undo, for the data directory; removed at the end.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench"
  @Flag(help: "Print JSON.") var json = false

  private static let links = Keyspace<[String: Int]>("link/").keyed(by: Int.self, String.self)
  private static let deleted = 5_020
  private static let tasks = 256

  func validate() throws {
    guard rounds > 0, changes >= 5 * Self.deleted else {
      throw ValidationError("rounds: above 0; changes: at least \(5 * Self.deleted)")
    }
  }

  func run() async throws {
    let folder = try WorkFolder(at: directory + "/undo", of: "aionbench")
    defer { folder.remove() }
    let path = folder.path + "/data"
    try await fill(path)
    var finding = Sample(name: "aionlog history --summary, ms")
    var undoing = Sample(name: "aionctl metadata undo, ms")
    var both = Sample(name: "both, ms")
    for round in 1...rounds {
      try await delete(in: path, as: "rm-\(round)")
      let start = ContinuousClock.now
      let range = try entries(of: "rm-\(round)", in: path)
      let found = ContinuousClock.now
      _ = try ChildProcess.output(
        of: Self.program("aionctl"),
        ["metadata", "undo", "link/", "--yes", "--directory", path] + range)
      finding.add((found - start).seconds * 1_000)
      undoing.add((.now - found).seconds * 1_000)
      both.add((.now - start).seconds * 1_000)
      let count = try await withDurableControlPlane(at: path) { try await $0.count(Self.links) }
      guard count == changes / 5 else { throw BenchmarkFailure("the undo has left \(count) keys") }
    }
    var report = GoalReport()
    report.add([finding, undoing])
    report.add(both, goal: .under(10_000))
    StandardOutput.print(json ? try report.jsonText() : report.text)
  }

  private static func program(_ name: String) -> String {
    URL(filePath: OwnProgram.path).deletingLastPathComponent().appending(path: name).path
  }

  private static func key(_ number: Int) -> (Int, String) { (number / deleted, "file-\(number)") }

  private func fill(_ path: String) async throws {
    try await withDurableControlPlane(at: path) { plane in
      _ = try await sum(over: 0..<Self.tasks) { [changes] task in
        for number in stride(from: task, to: changes, by: Self.tasks) {
          try await plane.put(
            ["inode": number], at: Self.key(number % (changes / 5)), in: Self.links)
        }
        return 0
      }
    }
  }

  private func delete(in path: String, as author: String) async throws {
    try await withDurableControlPlane(at: path) { plane in
      try await plane.writing(as: author) {
        for number in 0..<Self.deleted {
          try await plane.delete(Self.key(number), from: Self.links)
        }
      }
    }
  }

  /// The options for the entries that the summary of the whole history shows for this author.
  private func entries(of author: String, in path: String) throws -> [String] {
    let summary = try ChildProcess.output(
      of: Self.program("aionlog"), ["history", path, "metadata", "--prefix", "link/", "--summary"])
    let line = summary.split(separator: "\n").first { $0.hasSuffix("by \(author)") }
    guard let match = line?.prefixMatch(of: /(\d+) to (\d+)/) else {
      throw BenchmarkFailure("the summary does not name \(author): \(summary)")
    }
    return ["--from", String(match.1), "--to", String(match.2)]
  }
}
