import Foundation
import TestSupport
import Testing

@Suite("Benchmarks that run other programs", .timeLimit(.minutes(5)))
struct BenchmarkProgramTests {
  private static let programs = Checkout.file("fixtures/benchmarks").path

  private let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path

  private func peers(_ arguments: String...) throws -> Program {
    try Program.run(
      "aionbench",
      [
        "peers", "--writers", "2", "--shards", "10", "--rounds", "1", "--milliseconds", "1",
        "--directory", folder,
      ] + arguments)
  }

  /// - Parameter cost: Instructions an operation, as far as valgrind's stand-in is concerned.
  private func instructions(cost: Int, _ arguments: String...) throws -> Program {
    let path = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/bin:/bin"
    return try Program.run(
      "aionbench",
      [
        "instructions", "--only", "resolve", "--directory", folder, "--baseline",
        "\(folder)/baseline.json",
      ] + arguments,
      environment: ["PATH": "\(Self.programs):\(path)", "COST": "\(cost)"])
  }

  @Test("peers asks every side for its figures, draws them, and removes its data")
  func drawsPeers() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let plot = "\(folder)/plot.svg"
    let ended = try peers("--program", "\(Self.programs)/engines", "--plot", plot)
    #expect(ended.exitCode == 0, "\(ended.errors)")
    let picture = try String(contentsOfFile: plot, encoding: .utf8)
    for engine in ["SQLite", "LMDB", "RocksDB"] { #expect(picture.contains("\(engine): 1,000<")) }
    for call in ["threads", "tasks"] { #expect(picture.contains("aion-cluster, \(call): ")) }
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder) == ["plot.svg"])
  }

  @Test("keys compares two queues and two servers", arguments: ["queue", "servers"])
  func measuresKeys(part: String) throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let ended = try Program.run(
      "aionbench",
      ["keys", "--only", part, "--keys", "200", "--rounds", "1", "--calls", "3"]
        + ["--directory", folder])
    #expect(ended.exitCode == 0, "\(ended.errors)")
    #expect(ended.output.contains(part == "queue" ? "200 waiting" : "a new member, ms, 2,000 keys"))
  }

  @Test("peers says how to get the engines' program before it measures anything")
  func missesEngines() throws {
    let refused = try peers("--program", "/nowhere/engines")
    #expect(refused.exitCode == 64)
    #expect(refused.errors.contains("run tools/aionbench peers, which builds it"))
    #expect(!FileManager.default.fileExists(atPath: folder))
  }

  @Test("instructions saves a baseline, and fails when a path takes more than it tolerates")
  func comparesInstructions() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let early = try instructions(cost: 100)
    #expect(early.exitCode == 64)
    #expect(early.errors.contains("has no count of resolve; run this with --save"))
    let saved = try instructions(cost: 100, "--save")
    #expect(saved.exitCode == 0, "\(saved.errors)")
    let baseline = try Data(contentsOf: URL(filePath: "\(folder)/baseline.json"))
    #expect(try JSONDecoder().decode([String: Int].self, from: baseline) == ["resolve": 100])
    #expect(try instructions(cost: 102).exitCode == 0)
    let slower = try instructions(cost: 104)
    #expect(slower.exitCode == 1)
    #expect(slower.errors.contains("more than 3.0 % above the baseline: resolve"))
    #expect(try instructions(cost: 104, "--tolerance", "5").exitCode == 0)
  }

  @Test("holds hands a lock over to another client, and takes it from a killed one", .processGroup)
  func measuresHolds() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let ended = try Program.run(
      "aionbench", ["holds", "--rounds", "1", "--ttl", "4", "--directory", folder])
    #expect(ended.exitCode == 0, "\(ended.errors)")
    #expect(ended.output.contains("takeover with a TTL of 4 s"))
  }

  @Test("cluster has a figure for the Swift client", .processGroup)
  func measuresCluster() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let ended = try Program.run(
      "aionbench",
      [
        "cluster", "--alone", "--only", "read", "--clients", "4", "--sharing", "2",
        "--rounds", "1", "--seconds", "1", "--directory", folder, "--json",
      ])
    #expect(ended.exitCode == 0, "\(ended.errors)")
    let report = try JSONSerialization.jsonObject(with: Data(ended.outputBytes))
    let samples = try #require((report as? [String: Any])?["samples"] as? [[String: Any]])
    #expect(
      samples.map { $0["service"] as? String }
        == ["aiond"])
  }
}
