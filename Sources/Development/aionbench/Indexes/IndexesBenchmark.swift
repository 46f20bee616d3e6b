import AionCluster
import AionOutput
import AionRPC
import ArgumentParser
import ClusterRig
import Foundation

struct IndexesBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "indexes",
    abstract: "Indexes and queues: embedded beside SQLite, and on three aiond.",
    discussion: """
      A job is JSON with three fields, and has two indexes. SQLite has WAL, synchronous=FULL, and \
      the same indexes on expressions of the JSON. Both sides code it with Foundation. A worker \
      takes a job by picking it from an index and changing its state, until none is left; each \
      job must be taken once. The clients of the cluster do not see each other's picks, as if \
      they were separate processes. The sides take turns in each round.
      """)

  enum Part: String, CaseIterable, ExpressibleByArgument { case queue, rows, group }

  @Option(help: "Measure this only.") var only: Part?
  @Option(help: "The jobs among which rows are read and updated.") var keys = 1_000_000
  @Option(help: "The jobs or updates of one measurement.") var calls = 6_400
  @Option(help: "Rounds; the median counts.") var rounds = 5
  @Option(help: "Where to make a folder, indexes, for the data directories; removed at the end.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench"
  @Flag(help: "Print JSON.") var json = false

  func validate() throws {
    guard rounds > 0, calls > 0, calls % 64 == 0, (100...2_000_000).contains(keys) else {
      throw ValidationError("rounds: above 0; calls: a multiple of 64; keys: 100 to 2000000")
    }
  }

  func run() async throws {
    let folder = try WorkFolder(at: directory + "/indexes", of: "aionbench")
    defer { folder.remove() }
    var samples: [Sample] = []
    for part in only.map({ [$0] }) ?? Part.allCases {
      StandardError.print("measuring: \(part)")
      let path = "\(folder.path)/\(part)"
      switch part {
      case .queue:
        samples += try await withDurableControlPlane(at: path) { try await queue($0, path) }
      case .rows:
        samples += try await withDurableControlPlane(at: path) { try await rows($0, path) }
      case .group: samples += try await group(in: path)
      }
    }
    StandardOutput.print(json ? try ["indexes": samples].jsonText() : Table(of: samples).text)
  }

  private func queue(_ plane: DurableControlPlane, _ path: String) async throws -> [Sample] {
    let sides: [[any IndexedJobs]] = [
      [PlaneJobs(on: plane)], [try SQLiteJobs(at: path + ".sqlite")],
      (0..<32).map { PlaneJobs(on: plane, named: "own-\($0)") },
    ]
    for queue in sides.joined() { try await queue.createIndexes() }
    let names = ["one queue", "SQLite", "32 queues"]
    let samples = try await Sample.inTurns(
      names.map { "32 tasks, \($0): jobs a second" }, rounds: rounds
    ) { side, round in
      let (queues, length) = (sides[side], calls / sides[side].count)
      for queue in queues { try await queue.fill(round * length..<(round + 1) * length) }
      return try await takeAll(by: (0..<32).map { queues[$0 % queues.count] })
    }
    return samples
      + [1, 2].map { samples[0].percent(of: samples[$0], called: "  in percent of \(names[$0])") }
  }

  private func group(in path: String) async throws -> [Sample] {
    let rig = try await ClusterRig.readyGroup(in: path)
    defer { rig.close() }
    let clients = (0..<32).map { PlaneJobs(on: rig.benchmarkClient($0)) }
    try await clients[0].createIndexes()
    var entries = Sample(name: "  log entries for 1,000 jobs, with 32 clients")
    let samples = try await Sample.inTurns(
      ["32 clients", "one client"].map { "three aiond, \($0): jobs a second" }, rounds: rounds
    ) { side, round in
      try await clients[0].fill((2 * round + side) * calls..<(2 * round + side + 1) * calls)
      let before = try await clients[0].plane.ask(CheckedRead()).page.index
      let rate = try await takeAll(by: side == 0 ? clients : [clients[0]])
      let after = try await clients[0].plane.ask(CheckedRead()).page.index
      if side == 0 { entries.add(Double(after.rawValue - before.rawValue) * 1_000 / Double(calls)) }
      return rate
    }
    return samples + [samples[0].percent(of: samples[1], called: "  in percent"), entries]
  }

  /// - Returns: The jobs of a second.
  private func takeAll(by workers: [any IndexedJobs]) async throws -> Double {
    let start = ContinuousClock.now
    let taken = try await sum(over: workers.indices) { worker in
      var count = 0
      while try await workers[worker].take() { count += 1 }
      return count
    }
    guard taken == calls else { throw BenchmarkFailure("\(taken) of \(calls) jobs were taken") }
    return Double(taken) / (ContinuousClock.now - start).seconds
  }

  private func rows(_ plane: DurableControlPlane, _ path: String) async throws -> [Sample] {
    try await plane.setMetadataRoom(.gibibytes(2))
    let own = PlaneJobs(on: plane)
    let sides: [any IndexedJobs] = [own, try SQLiteJobs(at: path + ".sqlite")]
    for side in sides { try await side.fill(0..<keys) }
    var (time, pause) = (Sample(name: "building an index, ms"), Sample(name: "  longest write, µs"))
    let longest = try await longestWrite { number in
      try await ContinuousClock().measure { try await own.update(number * 7 % keys) }
    } during: {
      time.add(
        try await ContinuousClock().measure { try await plane.createIndex(own.byRank) }.seconds
          * 1e3)
    }
    pause.add(longest.seconds * 1e6)
    for side in sides { try await side.createIndexes() }
    let reads = try await compare("pages of 100 rows a second", sides, tasks: 1) { side, number in
      _ = try await side.hundredRows(from: number % 900_000)
    }
    return try await [time, pause] + reads
      + compare("updates a second, 64 tasks", sides, tasks: 64) { try await $0.update($1 % keys) }
  }

  /// - Parameter call: Gets a random number, which is the same for both sides.
  private func compare(
    _ name: String, _ sides: [any IndexedJobs], tasks: Int,
    _ call: @escaping @Sendable (any IndexedJobs, Int) async throws -> Void
  ) async throws -> [Sample] {
    let samples = try await Sample.inTurns([name, "  SQLite"], rounds: rounds) { side, round in
      let start = ContinuousClock.now
      let count = try await sum(over: 0..<tasks) { task in
        var random = SplitMix64(seed: UInt64(round * tasks + task))
        for _ in 0..<calls / tasks { try await call(sides[side], Int(random.next() >> 1)) }
        return calls / tasks
      }
      return Double(count) / (ContinuousClock.now - start).seconds
    }
    return samples + [samples[0].percent(of: samples[1], called: "  in percent of SQLite")]
  }
}
