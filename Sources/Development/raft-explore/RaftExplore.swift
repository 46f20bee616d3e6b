import AionOutput
import ArgumentParser

@main
struct RaftExplore: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "raft-explore",
    abstract:
      "Run a small Raft group through every order of events, and check Raft's safety properties.",
    discussion: """
      Exit code 0: no property was violated; 1: one was, and the steps that lead to it are printed \
      as a transcript; 64: usage.
      """,
    subcommands: [Exhaustively.self, Randomly.self],
    defaultSubcommand: Exhaustively.self)

  static func main() {
    StandardStreams.prepare()
    main(nil)
  }
}
