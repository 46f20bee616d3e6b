import AionCluster
import AionModel
import AionOutput
import ArgumentParser
import CrashRig
import Foundation

struct RoundsCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rounds",
    abstract: "Run rounds on one data directory (the default).",
    discussion: """
      Exit codes: 0 no acknowledged write was lost; 1 one was lost, or a batch was applied in part \
      (seed and command to repeat the run are printed); 64 usage. A seed repeats the plan of a \
      run, not its exact timing, which depends on the machine, too.
      """)

  @Option(help: "How often to kill the process.")
  var rounds = 20

  @Option(help: "Tasks that write at the same time.")
  var tasks = 64

  @Option(help: "Decides when to kill the process; random if left out.")
  var seed: UInt64?

  @Option(help: "The data directory; must not exist. Default: a temporary one, removed at the end.")
  var directory: String?

  @Flag(help: "Print one JSON object a round.")
  var json = false

  func validate() throws {
    guard rounds > 0 else { throw ValidationError("--rounds must be positive") }
    guard (1...10_000).contains(tasks) else {
      throw ValidationError("--tasks must be from 1 to 10,000")
    }
  }

  func run() async throws {
    let seed = seed ?? .random(in: 1...999_999)
    let path = directory ?? TemporaryFolder.draw()
    guard !FileManager.default.fileExists(atPath: path) else {
      throw ValidationError("\(path) exists; name a directory that does not")
    }
    do {
      try await run(on: path, seed: seed)
    } catch let failure as CrashFailure {
      StandardError.print(
        """
        BROKEN: \(failure)
        seed \(seed); the files are in \(path)
        repeat with: tools/crash --rounds \(rounds) --tasks \(tasks) --seed \(seed)
        """)
      // The evidence stays.
      TemporaryFolder.keep()
      throw ExitCode(1)
    }
  }

  private func run(on path: String, seed: UInt64) async throws {
    var generator = SplitMix64(seed: seed)
    var ledger = Ledger()
    var total = 0
    if !json { StandardOutput.print("seed \(seed), \(rounds) rounds of \(tasks) tasks") }
    for number in 1...rounds {
      let round = CrashRound(
        executable: Bundle.main.executablePath ?? CommandLine.arguments[0],
        childArguments: ["write", "--directory", path, "--tasks", String(tasks)],
        directory: path, tasks: tasks, killAfter: Int.random(in: 1...8_000, using: &generator))
      let outcome = try await round.run(ledger: &ledger)
      total += outcome.acknowledged
      try report(outcome, of: number)
    }
    if !json { StandardOutput.print("PASSED: \(total) acknowledged writes, 0 lost, seed \(seed)") }
  }

  private func report(_ outcome: CrashRound.Outcome, of number: Int) throws {
    if json {
      StandardOutput.print(try outcome.jsonText())
      return
    }
    StandardOutput.print(
      "round \(number): \(outcome.acknowledged) acknowledged, all found; "
        + "\(outcome.unacknowledgedFound) more had reached the disk; version "
        + "\(outcome.recoveredVersion)" + (outcome.tornTailDropped ? "; torn tail dropped" : ""))
  }
}

extension DurableConfiguration {
  /// Files so small that the rounds also hit new segments, snapshots and deletions.
  static var smallFiles: DurableConfiguration {
    var configuration = DurableConfiguration(
      snapshotAfter: .mebibytes(1), keptEntries: 200, segmentSize: .kibibytes(512),
      preallocation: .kibibytes(128))
    configuration.historySize = .zero
    return configuration
  }
}
