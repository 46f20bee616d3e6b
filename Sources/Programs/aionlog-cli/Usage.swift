import AionInspection
import AionOutput
import AionText
import ArgumentParser

struct Usage: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "usage",
    abstract: "Show which prefixes and indexes take the quota.",
    discussion: """
      It groups the keys up to their next slash or colon, or else dash, dot or underscore. Name a \
      prefix to look into it. A key counts with its value and 128 bytes, as it does for the limit.

      Example: aionlog usage /var/lib/aion tenant/

      Exit codes: as for state.
      """)

  @OptionGroup var selection: KeySelection

  @Option(help: "The number of prefixes to show, the largest first.")
  var limit: UInt32 = 20

  @OptionGroup var format: Format

  func run() throws {
    try reportingFaults {
      let (state, prefix, database) = try Activity.during("replaying the log", selection.read)
      let usage = PrefixUsage(of: state.snapshot, under: prefix, in: database, limit: Int(limit))
      var output = Output()
      output.line(format.isJSON ? usage.fields.description : usage.words)
      output.flush()
      for warning in usage.warnings { StandardError.print("aionlog: warning: \(warning)") }
      return report([state.missingEnd])
    }
  }
}
