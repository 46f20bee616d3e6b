import AionOutput
import ArgumentParser
import ClusterRig
import Foundation

/// Measures what a fault of one follower costs the clients of a group of three.
struct FollowerBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "follower",
    abstract: "Writes and reads of three aiond while one follower has a fault, and afterwards.",
    discussion: """
      Each round starts a new cluster for each fault. The Swift client \
      writes and reads at the leader before the fault and during it. Then the fault ends, and the \
      client writes on until the follower has caught up. Rates are in percent of those before the \
      fault. Needs Linux.

      A rate can pass 100 %, because the faulty follower leaves its share of the CPUs to the \
      others. "Afterwards" is the first 2 s after the fault. The state is one record, so a \
      snapshot for the follower is small.
      """)

  @Option(help: "The faults to measure.")
  var faults = FollowerFault.allCases

  @Option(help: "Concurrent clients, 64 on each connection; each waits for its answer.")
  var clients = 1_024

  @Option(help: "Seconds of writes that the follower misses.")
  var lag = 8

  @Option(help: "Seconds of each other measurement.")
  var seconds = 2

  @Option(help: "Rounds; the median counts.")
  var rounds = 3

  @Option(help: "Where to make a folder, follower, for the data directories; removed at the end.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench"

  @Flag(help: "Print one JSON object.")
  var json = false

  func validate() throws {
    guard lag > 0, seconds > 0, rounds > 0 else {
      throw ValidationError("lag, seconds and rounds: above 0")
    }
    guard (1...4_096).contains(clients) else { throw ValidationError("clients: 1 to 4096") }
  }

  func run() async throws {
    guard let program = ProgramPath.find("aiond") else {
      throw ValidationError("aiond is not built beside this program; use tools/aionbench")
    }
    let folder = try WorkFolder(at: directory + "/follower", of: "aionbench")
    defer { folder.remove() }
    var samples = faults.map(FollowerSamples.init)
    for round in 1...rounds {
      for (place, fault) in faults.enumerated() {
        StandardError.print("\(fault.rawValue), round \(round) of \(rounds)")
        samples[place].add(try await measure(fault, of: program, in: folder.path + "/aiond"))
      }
    }
    if json { return StandardOutput.print(try ["follower": samples].jsonText()) }
    let tables = samples.map { Table(of: $0.figures, called: $0.fault.rawValue).text }
    StandardOutput.print(tables.joined(separator: "\n\n"))
  }

  private func measure(
    _ fault: FollowerFault, of program: String, in folder: String
  ) async throws -> FollowerTrial.Figures {
    let rig = try ClusterRig(program: program, folder: folder, founders: 3, hostility: .system)
    RigInterruption.close(rig)
    defer { rig.close() }
    try rig.startAll()
    let trial = FollowerTrial(
      rig: rig, leader: try await rig.leader(), clients: ClientNumbers(clients, perConnection: 64),
      seconds: seconds)
    return try await trial.run(fault, lasting: lag)
  }
}

/// The rounds of one fault.
private struct FollowerSamples: Encodable {
  let fault: FollowerFault
  private(set) var figures = [
    "writes during the fault, %", "reads during the fault, %", "writes while it catches up, %",
    "p99 of these writes, ms", "time to catch up, ms",
  ].map(Sample.init)

  init(_ fault: FollowerFault) { self.fault = fault }

  mutating func add(_ round: FollowerTrial.Figures) {
    let numbers = [
      100 * round.writes.perSecond / round.writesBefore.perSecond,
      100 * round.reads.perSecond / round.readsBefore.perSecond,
      100 * round.writesAfter.perSecond / round.writesBefore.perSecond,
      round.writesAfter.percentile99, round.catchingUp.seconds * 1_000,
    ]
    for (place, number) in numbers.enumerated() { figures[place].add(number) }
  }
}
