import AionInspection
import AionOutput
import ArgumentParser

struct Verify: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify",
    abstract: "Check every byte of the log and of the snapshots.",
    discussion: """
      Reports each corrupt place, which entries are lost there, and which are intact after it.

      Example: aionlog verify /var/lib/aion || mail -s "aion: damaged data" root

      Exit codes: 0 everything is intact; 1 the log ends with an incomplete batch, which the next \
      start drops: a crash, or a file that was cut; 2 corruption, an unreadable file, a copy \
      that lacks entries which were durable, or a file system that cannot sync folders; 64 the \
      command line is wrong.
      """)

  @OptionGroup var subject: Subject

  func run() throws {
    try reportingFaults(json: subject.format.isJSON) {
      let report = try Activity.during("verifying") {
        try VerifyReport(examining: subject.directory)
      }
      var output = Output()
      if subject.format.isJSON {
        try output.json(report)
      } else {
        for line in report.lines { output.line(line) }
      }
      return report.isFileSystemUnfit == true ? .damaged : report.verdict
    }
  }
}
