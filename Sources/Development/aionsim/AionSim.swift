import AionOutput
import ArgumentParser

@main
struct AionSim: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "aionsim",
    abstract: """
      Simulate whole groups with injected faults, each run from one seed, and check every safety \
      property.
      """,
    discussion: """
      Exit code 0: every property held; 1: one was violated, and the command that repeats it is \
      printed; 64: usage. The same seed gives the same bytes on standard output.
      """,
    subcommands: [Run.self, Sweep.self, Shrink.self, Nodes.self, Shards.self],
    defaultSubcommand: Run.self)

  static func main() {
    StandardStreams.prepare()
    main(nil)
  }
}
