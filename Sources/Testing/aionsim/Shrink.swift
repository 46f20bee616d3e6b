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
    guard let violation = Self.violation(of: seed, options) else {
      StandardOutput.print("seed \(seed) violates no property")
      return
    }
    var shrinker = Shrinker(seed: seed, options: options, violation: violation)
    shrinker.run()
    StandardOutput.print("FAILED: \(shrinker.violation)")
    StandardOutput.print("repeat: \(shrinker.options.command(seed))")
    throw ExitCode(1)
  }

  static func violation(of seed: UInt64, _ options: ScenarioOptions) -> Violation? {
    Repetition.announce(options.command(seed))
    return options.load(seed).run(options.scenario(seed)).violation
  }
}

/// Makes a failing run smaller until nothing more can be left out.
struct Shrinker {
  let seed: UInt64
  private(set) var options: ScenarioOptions
  private(set) var violation: Violation

  init(seed: UInt64, options: ScenarioOptions, violation: Violation) {
    self.seed = seed
    self.options = options
    self.violation = violation
  }

  mutating func run() {
    var hasShrunk = true
    while hasShrunk {
      hasShrunk = leaveOutFaults()
      hasShrunk = shorten() || hasShrunk
      hasShrunk = leaveOutClients() || hasShrunk
      hasShrunk = leaveOutReplicas() || hasShrunk
    }
  }

  private mutating func leaveOutFaults() -> Bool {
    var hasShrunk = false
    for kind in options.scenario(seed).faults.occurring.reversed() {
      hasShrunk = takes { $0.without.append(kind) } || hasShrunk
    }
    return hasShrunk
  }

  private mutating func shorten() -> Bool {
    let seconds = options.scenario(seed).duration.microseconds / 1_000_000
    return [1, 2, 4, 8, 12, 16, 24, 32].filter { $0 < seconds }.contains { shorter in
      takes { $0.seconds = shorter }
    }
  }

  private mutating func leaveOutClients() -> Bool {
    (1..<max(1, options.scenario(seed).clients)).contains { fewer in
      takes { $0.clients = fewer }
    }
  }

  private mutating func leaveOutReplicas() -> Bool {
    (1..<max(1, options.scenario(seed).replicas)).contains { fewer in
      takes { $0.replicas = fewer }
    }
  }

  /// Keeps a change if the same property is still violated with it.
  private mutating func takes(_ change: (inout ScenarioOptions) -> Void) -> Bool {
    var smaller = options
    change(&smaller)
    let found = Shrink.violation(of: seed, smaller)
    let isSame = found?.property == violation.property
    let verdict = isSame ? "still fails" : "passes"
    StandardError.print("\(verdict): \(smaller.command(seed))")
    guard isSame, let found else { return false }
    options = smaller
    violation = found
    return true
  }
}
