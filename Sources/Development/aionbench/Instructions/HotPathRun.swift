import ArgumentParser

/// The command that `aionbench instructions` runs under valgrind.
struct HotPathRun: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "hot-path", abstract: "Run one workload of `aionbench instructions`.",
    shouldDisplay: false)

  @Argument var path: HotPath
  @Argument(help: "Operations.") var count: Int
  @Argument(help: "The data directory.") var directory: String

  func run() async throws { try await path.run(count, at: directory) }
}
