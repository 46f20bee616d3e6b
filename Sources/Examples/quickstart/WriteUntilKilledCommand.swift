import AionCluster
import ArgumentParser
import CrashRig

/// The process that `show` starts and kills.
struct WriteUntilKilledCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "write-until-killed",
    abstract: "Write from many tasks and report each acknowledged write on standard output.",
    shouldDisplay: false)

  @Option var directory: String
  @Option var tasks: Int

  func run() async throws {
    let child = CrashChild(
      directory: directory, tasks: tasks, configuration: DurableConfiguration())
    try await child.run()
  }
}
