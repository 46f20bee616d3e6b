/// The shortest sequence of steps to a violation.
package struct Counterexample: Sendable {
  let bounds: Bounds
  let steps: [Step]
  package let violation: Violation

  struct Step: Sendable {
    let node: Int
    let stimulus: Stimulus
    /// The network's part in a step about a message; nil for other steps.
    let network: Network?
    let crash: CrashPoint?
  }

  enum Network: Sendable {
    case delivers
    case duplicates
    case drops
  }

  package var length: Int { steps.count }
}
