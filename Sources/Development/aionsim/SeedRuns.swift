import AionOutput
import AionSimulation
import ArgumentParser

/// Runs a world for several seeds, and prints what they have covered.
struct SeedRuns: ParsableArguments {
  typealias Outcome = (violation: String?, duration: Span, counts: [String: Int])

  @Option(help: "The seed of the first run.") var seed: UInt64 = 1
  @Option(help: "The number of runs.") var seeds: UInt64 = 1
  @Flag(help: "Print a line for every event.") var verbose = false
  @Flag(help: "Print the summary as JSON.") var json = false

  private struct Summary: Encodable {
    let first: UInt64
    let seeds: UInt64
    var simulatedSeconds = 0
    var coverage: [String: Int] = [:]
    var failures: [SweepTotal.Failure] = []
  }

  func validate() throws {
    guard seeds > 0 else { throw ValidationError("--seeds is above 0.") }
  }

  func run(_ arguments: String, _ world: (UInt64, ((String) -> Void)?) -> Outcome) throws {
    var summary = Summary(first: seed, seeds: seeds)
    for number in 0..<seeds {
      let seed = seed &+ number
      let command = "tools/aionsim \(arguments) --seed \(seed)"
      Repetition.announce(command)
      let listener: ((String) -> Void)? = verbose ? { StandardOutput.print($0) } : nil
      let report = world(seed, listener)
      summary.simulatedSeconds += report.duration.microseconds / 1_000_000
      summary.coverage.merge(report.counts, uniquingKeysWith: +)
      if let violation = report.violation {
        summary.failures.append(.init(seed: seed, violation: violation, command: command))
      }
      if (number + 1).isMultiple(of: 500) {
        StandardError.print("\(number + 1) seeds, \(summary.failures.count) failures")
      }
    }
    StandardOutput.print(json ? try summary.jsonText(isIndented: true) : Self.text(summary))
    if !summary.failures.isEmpty { throw ExitCode(1) }
  }

  private static func text(_ summary: Summary) -> String {
    let runs = summary.seeds == 1 ? "seed" : "\(summary.seeds) seeds from"
    let rows = summary.coverage.sorted(by: <).map { (name: $0.key, count: $0.value) }
    let ending = summary.failures.flatMap {
      ["FAILED seed \($0.seed): \($0.violation)", "repeat: \($0.command)"]
    }
    let lines = [
      "\(runs) \(summary.first), \(summary.simulatedSeconds) simulated seconds",
      Coverage(rows: rows).text,
    ]
    return (lines + (ending.isEmpty ? ["PASSED"] : ending)).joined(separator: "\n")
  }
}
