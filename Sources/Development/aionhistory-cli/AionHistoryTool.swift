import AionOutput
import ArgumentParser

@main
struct AionHistoryTool: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "aionhistory",
    abstract: "Check histories that clients have recorded (Docs/Internals/Testing.md).",
    discussion: """
      Exit codes: 0 linearizable; 1 violated; 2 undecided at a limit, or a file that cannot be \
      read; 64 usage; 74 the output cannot be written.
      """,
    subcommands: [Check.self])

  static func main() {
    StandardStreams.prepare()
    main(nil)
  }
}
