import AionCatalog
import AionFields
import AionInspection
import AionModel
import AionOutput
import ArgumentParser

struct State: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "state",
    abstract: "Print the whole catalog as it was after an entry or at a time.",
    discussion: """
      Without --at, prints the newest state. The log records a commit only with its next batch, so \
      the last entries may be marked as not known to be committed.

      Examples:
        aionlog state /var/lib/aion --at 120000
        aionlog state /var/lib/aion --at 2026-03-01T12:30 --json | grep '"record":"shard"'

      Exit codes: 0 success; 2 the directory does not have that state, or is damaged; 64 the \
      command line is wrong.
      """)

  @Argument(help: "The data directory.")
  var directory: String

  @Option(help: "An index, a time such as 2026-03-01T12:30 in UTC, or 90s, 10m, 2h, 3d ago.")
  var at: When?

  @Flag(help: "Print one JSON object per line: a summary, then each record.")
  var json = false

  func run() throws {
    try reportingFaults {
      let data = try DataDirectory.withEntries(at: directory)
      let state = try StateAtMoment(of: data, at: at?.moment, includesUndecided: true)
      if let remark = state.remarkOnUndecided { StandardError.print("aionlog: \(remark)") }
      var output = Output()
      output.line(json ? state.fields.description : state.words)
      state.snapshot.forEachRecord { record in
        output.line(json ? record.fields.description : record.words)
      }
      output.flush()
      return report([state.missingEnd])
    }
  }
}

struct Fingerprint: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "fingerprint",
    abstract: "Print a digest of the catalog, to compare members.",
    discussion: """
      Members that agree have the same digest at the same index. Snapshots contain it, too. Only \
      entries that are known to be committed count.

      Example: aionlog fingerprint /var/lib/aion --at 120000

      Exit codes: as for state.
      """)

  @Argument(help: "The data directory.")
  var directory: String

  @Option(help: "An index or a time, as for state.")
  var at: When?

  @Flag(help: "Print a JSON object.")
  var json = false

  func run() throws {
    try reportingFaults {
      let data = try DataDirectory.withEntries(at: directory)
      let state = try StateAtMoment(of: data, at: at?.moment)
      var output = Output()
      let snapshot = state.snapshot
      output.line(json ? state.fields.description : "\(snapshot.applied) \(snapshot.digest)")
      output.flush()
      return report([state.missingEnd])
    }
  }
}

/// An index or a time as a person gives it.
struct When: ExpressibleByArgument {
  let moment: Moment

  init?(argument: String) {
    guard let moment = Moment(argument, now: .now) else { return nil }
    self.moment = moment
  }
}
