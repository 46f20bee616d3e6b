import AionInspection
import AionText
import ArgumentParser

struct Stat: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "stat",
    abstract: "Count the commands by kind, and show sizes and write times.",
    discussion: """
      Example: aionlog stat /var/lib/aion

      Exit codes: 0 success; 2 corruption, or an unreadable file; 64 the command line is wrong.
      """)

  @OptionGroup var subject: Subject

  func run() throws {
    try reportingFaults {
      let statistics = try LogStatistics(of: try DataDirectory.withEntries(at: subject.directory))
      var output = Output()
      let lines = subject.format.isJSON ? [statistics.fields.description] : statistics.lines
      for line in lines { output.line(line) }
      output.flush()
      return max(report([statistics.missingEnd]), statistics.damages == 0 ? .clean : .damaged)
    }
  }
}
