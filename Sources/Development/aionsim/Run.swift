import AionOutput
import AionSimulation
import ArgumentParser

struct Run: ParsableCommand {
  static let configuration = CommandConfiguration(
    abstract: "Run one simulation from its seed.")

  @Option(help: "The seed, which decides everything in the run.") var seed: UInt64
  @OptionGroup var options: ScenarioOptions
  @Flag(help: "Print a line for every event.") var verbose = false
  @Flag(help: "Print the summary as JSON.") var json = false

  func run() throws {
    Repetition.announce(options.command(seed))
    let listener: ((String) -> Void)? = verbose ? { StandardOutput.print($0) } : nil
    let report = options.load(seed).run(options.scenario(seed), listener: listener)
    let summary = RunSummary(report, options.load(seed), command: options.command(seed))
    StandardOutput.print(json ? try summary.json : summary.text)
    if !report.hasPassed { throw ExitCode(1) }
  }
}
