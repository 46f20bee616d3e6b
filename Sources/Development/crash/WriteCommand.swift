import ArgumentParser
import CrashRig

/// The process that `rounds` starts and kills.
struct WriteCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "write",
    abstract: "Write from many tasks and report each acknowledged write on standard output.",
    shouldDisplay: false)

  @Option var directory: String
  @Option var tasks: Int

  func run() async throws {
    let child = CrashChild(directory: directory, tasks: tasks, configuration: .smallFiles)
    try await child.run()
  }
}
