import AionCatalog
import AionInspection
import AionModel
import AionOutput
import AionText
import ArgumentParser

struct Diff: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "diff",
    abstract: "Show what changed between two moments, or where two members differ.",
    discussion: """
      With two directories of one group, prints the first index at which the members differ: in an \
      entry, or in the state.

      --between includes and marks the entries at the end of the log that are not known to be \
      committed. The comparison of two members leaves them out, as fingerprint and snapshot diff \
      do. Expiries and sequences are shown as records of their own.

      Examples:
        aionlog diff /var/lib/aion --between 100000 120000
        aionlog diff /var/lib/aion --between 2h 10m --json
        aionlog diff /var/lib/aion --between 2h 10m --prefix tenant/
        aionlog diff /backup/a /backup/b

      Exit codes: 0 no difference; 1 a difference; 2 corruption, or a state that the directory \
      does not have; 64 the command line is wrong.
      """)

  @Argument(help: "Two data directories, or one with --between.")
  var directories: [String]

  @Option(
    parsing: .upToNextOption, help: "Two moments, each an index or a time as for `state --at`.")
  var between: [When] = []

  @Option(help: "With --between: only the keys that begin with this.")
  var prefix: String?

  @Option(help: "The name or id of the database that those keys belong to. (default: the cluster)")
  var database: String?

  @OptionGroup var format: Format

  func validate() throws {
    if prefix != nil, between.isEmpty { throw ValidationError("--prefix needs --between") }
    if database != nil, prefix == nil { throw ValidationError("--database needs --prefix") }
    _ = try prefix.map(KeySelection.bytes)
    switch (directories.count, between.count) {
    case (1, 2), (2, 0): break
    case (1, 0): throw ValidationError("name a second directory, or two moments with --between")
    default:
      throw ValidationError(
        "name one directory, then --between and two moments; or two directories")
    }
  }

  func run() throws {
    var differs = false
    try reportingFaults {
      let data = try directories.map { try DataDirectory.withEntries(at: $0) }
      let result =
        data.count == 1 ? try compareMoments(data[0]) : try compareMembers(data[0], data[1])
      differs = result.differs
      return report(result.missingEnds)
    }
    if differs { throw ExitCode(1) }
  }

  private typealias Outcome = (differs: Bool, missingEnds: [MissingEnd?])

  private func compareMoments(_ data: DataDirectory) throws -> Outcome {
    let states = try between.map {
      try StateAtMoment(of: data, at: $0.moment, includesUndecided: true)
    }
    for remark in states.compactMap(\.remarkOnUndecided).suffix(1) {
      StandardError.print("aionlog: \(remark)")
    }
    var output = Output()
    if !format.isJSON { output.line("from \(states[0].words)\nto   \(states[1].words)") }
    var count = 0
    try forEachChange(from: states[0].snapshot, to: states[1].snapshot) { change in
      count += 1
      output.line(format.isJSON ? change.fields.description : change.words(for: .ofOutput))
    }
    return (count > 0, states.map(\.missingEnd))
  }

  private func forEachChange(
    from old: ClusterSnapshot, to new: ClusterSnapshot, _ body: (RecordChange) -> Void
  ) throws {
    guard let prefix = try prefix.map(KeySelection.bytes) else {
      return old.forEachChange(to: new, body)
    }
    let ranges = try databases(in: [old, new]).map {
      MetadataRange(under: MetadataKey(database: $0, bytes: prefix))
    }
    for edit in new.edits(in: ranges, since: old) { body(edit.change) }
  }

  private func databases(in states: [ClusterSnapshot]) throws -> [DatabaseID] {
    guard let database else { return [.cluster] }
    let ids = try DatabaseArgument(database).choose(in: states)
    guard !ids.isEmpty else {
      throw ValidationError("there is no database '\(database.shown)' at either moment")
    }
    return ids
  }

  private func compareMembers(_ first: DataDirectory, _ second: DataDirectory) throws -> Outcome {
    let comparison = try MemberComparison(first, second)
    var output = Output()
    for line in format.isJSON ? comparison.jsonLines : comparison.lines { output.line(line) }
    return (comparison.difference != nil, comparison.missingEnds)
  }
}
