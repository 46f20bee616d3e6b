import AionOutput
import AionRaftExplorer
import AionRaftTranscript
import ArgumentParser

struct Exhaustively: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "exhaustively",
    abstract: "Visit every state within bounds, breadth first.",
    discussion: """
      Members crash between two steps, and before and after every sync. They restart at any later \
      time with their synced data, or never. Messages are delivered in any order, or never. A read \
      must show everything that was committed before it was requested. States that differ only in \
      the numbers of the members count as one. The same bounds always give the same counts.
      """)

  @OptionGroup(title: "The group") var group: GroupOptions
  @OptionGroup(title: "How often each event may occur") var limits: LimitOptions
  @OptionGroup(title: "When to stop") var stops: StopOptions

  @Flag(help: "Print the summary as JSON on standard output.")
  var json = false

  @Flag(help: "Count states that differ only in the members' numbers separately.")
  var unfolded = false

  @Option(help: "Also write a counterexample to this file.")
  var transcript: String?

  func validate() throws {
    if let complaint = try bounds().complaint { throw ValidationError(complaint) }
  }

  private func bounds() throws -> Bounds {
    var bounds = Bounds()
    try group.set(&bounds)
    limits.set(&bounds)
    return bounds
  }

  func run() throws {
    let start = ContinuousClock.now
    var explorer = try Explorer(bounds(), foldsSymmetricNodes: !unfolded)
    var progress = ProgressLine(start)
    let report = explorer.run(until: stops.conditions) { report in
      progress.show(report)
      return stops.seconds.map { start.duration(to: .now) < .seconds($0) } ?? true
    }
    let summary = Summary(report, start.duration(to: .now))
    StandardOutput.print(json ? try summary.json : summary.text)
    if case .violated(let counterexample) = report.outcome {
      try show(counterexample)
      throw ExitCode(1)
    }
  }

  private func show(_ counterexample: Counterexample) throws {
    let text = try Transcript(parsing: counterexample.transcript).run().rewritten.text
    if let transcript { try NamedFile.write(Array(text.utf8), to: transcript) }
    if !json { StandardOutput.print("\n" + text) }
  }
}
