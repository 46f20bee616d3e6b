import AionCluster
import AionOutput
import ArgumentParser

/// Runs all steps, one after the other.
struct ShowCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "show", abstract: "Import, crash, prove, inspect (the default).")

  @Option(help: "The capture of a PostgreSQL cluster to import.")
  var capture = "fixtures/postgres"

  private static let standardDirectory = ".build/quickstart/data"

  @Option(
    help: """
      The data directory; each run begins with a new one. A directory that quickstart has not \
      made must be empty.
      """)
  var directory = standardDirectory

  @Option(help: "Tasks that write at the same time.")
  var tasks = 64

  @Option(help: "Decides when the writing process is killed; random if left out.")
  var seed: UInt64?

  @Flag(help: "Print one JSON object on standard output.")
  var json = false

  func validate() throws {
    guard (1...10_000).contains(tasks) else {
      throw ValidationError("--tasks must be from 1 to 10,000")
    }
  }

  func run() async throws {
    let narrator = Narrator(json: json)
    let story = Story(
      narrator: narrator, directory: directory, tasks: tasks, seed: seed ?? .random(in: 1...999_999)
    )
    let folder = try WorkFolder(
      at: directory, of: "quickstart", isOwn: directory == Self.standardDirectory)
    defer { withExtendedLifetime(folder) {} }
    var report = Report(seed: story.seed, directory: directory)
    report.imported = try await story.importCapture(at: capture)
    report.crash = try await story.killWhileWriting()
    report.files = try story.measureFiles()
    report.inspector = try story.inspect()
    if json { StandardOutput.print(try report.json) }
    guard report.inspector?.verifyExitCode == 0 else { throw StoryError.inspectorComplains }
    narrator.title("Done.")
    narrator.note("The data directory is \(directory); look around with tools/aionlog.")
  }
}
