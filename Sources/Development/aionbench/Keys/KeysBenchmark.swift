import AionCluster
import AionOutput
import ArgumentParser
import Foundation

struct KeysBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "keys",
    abstract: "What a keyspace costs as it grows: a queue, a snapshot and a new member.",
    discussion: """
      Keys have 24 bytes, and values 50. The queue is embedded, with a hundredth of --keys \
      waiting, and with all. The servers have --keys and ten times as many; the default needs \
      12 GB of memory. `aionbench calls` measures the single calls.
      """)

  enum Part: String, CaseIterable, ExpressibleByArgument { case queue, servers }

  @Option(help: "Measure this only.") var only: Part?
  @Option(help: "The keys of the longer queue, and of the smaller server.") var keys = 1_000_000
  @Option(help: "Rounds; the median counts.") var rounds = 5
  @Option(help: "The calls of one measurement.") var calls = 1_000
  @Option(help: "Where to make a folder, keys, for the data directories; removed at the end.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench"
  @Flag(help: "Print JSON.") var json = false

  func validate() throws {
    guard rounds > 0, calls > 0, (100...1_000_000).contains(keys) else {
      throw ValidationError("rounds and calls: above 0; keys: 100 to 1000000")
    }
  }

  func run() async throws {
    let folder = try WorkFolder(at: directory + "/keys", of: "aionbench")
    defer { folder.remove() }
    var samples: [Sample] = []
    for part in only.map({ [$0] }) ?? Part.allCases {
      StandardError.print("measuring: \(part)")
      switch part {
      case .queue: samples += try await queues(in: folder.path)
      case .servers: samples += try await servers(in: folder.path)
      }
    }
    StandardOutput.print(json ? try ["keys": samples].jsonText() : Table(of: samples).text)
  }

  private func queues(in folder: String) async throws -> [Sample] {
    try await withDurableControlPlane(at: folder + "/short") { short in
      try await withDurableControlPlane(at: folder + "/long") { long in
        let queues = [JobQueue(on: short, length: keys / 100), JobQueue(on: long, length: keys)]
        for queue in queues { try await queue.fill() }
        let takes = try await compare(
          queues.map { "take the head, \(grouped(Double($0.length))) waiting" }
        ) {
          side, number in try await queues[side].takeAndAppend(number)
        }
        var attempts = Sample(name: "attempts for 1,000 jobs, beside 4 appenders")
        for round in 1...rounds {
          let count = try await queues[0].attempts(taking: calls, besideAppenders: 4, in: round)
          attempts.add(1_000 * Double(count) / Double(calls))
        }
        return takes + [attempts]
      }
    }
  }

  private func servers(in folder: String) async throws -> [Sample] {
    let servers = try [keys, 10 * keys].map {
      try FilledServer(of: $0, in: "\(folder)/aiond-\($0)")
    }
    defer { for server in servers { server.close() } }
    for server in servers { try await server.fill() }
    func names(_ what: String) -> [String] { servers.map { "\(what), \($0.title)" } }
    var samples = try await sample(names("pause of writes for a snapshot, ms")) {
      try await servers[$0].pauseForSnapshot().seconds * 1_000
    }
    var pauses: [Duration] = []
    samples += try await sample(names("a new member, ms"), rounds: 1) { side in
      let (time, pause) = try await servers[side].addMember()
      pauses.append(pause)
      return time.seconds * 1_000
    }
    return try await samples
      + sample(names("pause of writes for a new member, ms"), rounds: 1) {
        pauses[$0].seconds * 1_000
      }
  }

  /// The mean time of a call on each side.
  ///
  /// - Parameter call: Gets the side and a new number, and returns the time that counts.
  private func compare(
    _ names: [String], _ call: (Int, Int) async throws -> Duration
  ) async throws -> [Sample] {
    var made = names.map { _ in 0 }
    return try await sample(names.map { $0 + ", µs" }) { side in
      var time = Duration.zero
      for number in made[side]..<made[side] + calls { time += try await call(side, number) }
      made[side] += calls
      return time.seconds * 1e6 / Double(calls)
    }
  }

  /// The sides take turns in each round. The last sample is the ratio of the two.
  private func sample(
    _ names: [String], rounds: Int? = nil, _ figure: (Int) async throws -> Double
  ) async throws -> [Sample] {
    StandardError.print("  \(names[0])")
    let samples = try await Sample.inTurns(names, rounds: rounds ?? self.rounds) { side, _ in
      try await figure(side)
    }
    let ratio = samples[1].percent(of: samples[0], called: "  the second, in percent of the first")
    return samples + [ratio]
  }
}
