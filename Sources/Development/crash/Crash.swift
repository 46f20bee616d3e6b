import AionOutput
import ArgumentParser

/// Kills a writing process again and again, and looks for every write that it acknowledged.
@main
struct Crash: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "crash",
    abstract: "Kill a writing process with SIGKILL, reopen, and look for lost writes.",
    subcommands: [RoundsCommand.self, WriteCommand.self],
    defaultSubcommand: RoundsCommand.self)

  static func main() async {
    StandardStreams.prepare()
    await main(nil)
  }
}
