import AionOutput
import AionSimulation
import ArgumentParser

struct Shrink: ParsableCommand {
  static let configuration = CommandConfiguration(
    abstract: "Look for a smaller run in which the same property is violated.",
    discussion: """
      Leaves out faults, members, clients and time, one after the other, as long as the same \
      property is violated. Each attempt is printed to standard error. The same seed gives the \
      same result.
      """)

  @Option(help: "A seed that violates a property.") var seed: UInt64
  @OptionGroup var options: ScenarioOptions

  func run() throws {
    let load = options.load(seed)
    var property: Violation.Property?
    let smallest = options.scenario(seed).shrunk { scenario in
      let command = options.narrowed(to: scenario).command(seed)
      Repetition.announce(command)
      let report = load.run(scenario)
      if let property {
        let verdict = report.violation?.property == property ? "still fails" : "passes"
        StandardError.print("\(verdict): \(command)")
      }
      property = property ?? report.violation?.property
      return report
    }
    guard let violation = smallest.violation else {
      return StandardOutput.print("seed \(seed) violates no property")
    }
    StandardOutput.print("FAILED: \(violation)")
    StandardOutput.print("repeat: \(options.narrowed(to: smallest.scenario).command(seed))")
    throw ExitCode(1)
  }
}

extension ScenarioOptions {
  /// The options that give a smaller scenario of the same seed.
  fileprivate func narrowed(to smaller: Scenario) -> ScenarioOptions {
    let own = scenario(smaller.seed)
    var options = self
    options.without += own.faults.occurring.filter { !smaller.faults.occurring.contains($0) }
      .reversed()
    if smaller.duration != own.duration {
      options.seconds = smaller.duration.microseconds / 1_000_000
    }
    if smaller.clients != own.clients { options.clients = smaller.clients }
    if smaller.replicas != own.replicas { options.replicas = smaller.replicas }
    return options
  }
}
