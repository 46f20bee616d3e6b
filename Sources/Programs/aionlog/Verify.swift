import AionInspection
import ArgumentParser

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

struct Verify: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify",
    abstract: "Check every byte of the log and of the snapshots.",
    discussion: """
      Reports each damaged place, which entries are lost there, and which are intact after it.

      Example: aionlog verify /var/lib/aion || mail -s "aion: damaged data" root

      Exit codes: 0 everything is intact; 1 the log ends with an incomplete batch, which the next \
      start drops: a crash, or a file that was cut; 2 damage, an unreadable file, or a copy that \
      lacks entries which were durable; 64 the command line is wrong.
      """)

  @OptionGroup var subject: Subject

  func run() throws {
    try reportingFaults(json: subject.format.isJSON) {
      var report = try Self.report(of: subject.directory)
      if report.verdict != .clean {
        // A running server may just be writing a batch or removing a file. Only damage persists
        // until a second examination.
        usleep(250_000)
        report = try Self.report(of: subject.directory)
      }
      var output = Output()
      if subject.format.isJSON {
        try output.json(report)
      } else {
        for line in report.lines { output.line(line) }
      }
      return report.verdict
    }
  }

  private static func report(of directory: String) throws -> VerifyReport {
    let data = try DataDirectory(path: directory)
    return VerifyReport(try Examination(of: data), of: data)
  }
}
