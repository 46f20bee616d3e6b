import AionOutput
import ArgumentParser

/// Shows the main job: it imports a real catalog, kills the process while it writes, and finds
/// every acknowledged write again.
@main
struct Quickstart: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "quickstart",
    abstract: "Import a real catalog into a durable control plane, and kill it with SIGKILL.",
    subcommands: [ShowCommand.self, WriteUntilKilledCommand.self],
    defaultSubcommand: ShowCommand.self)

  static func main() async {
    StandardStreams.prepare()
    await main(nil)
  }
}
