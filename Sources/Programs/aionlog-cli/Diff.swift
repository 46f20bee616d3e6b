import AionInspection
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

      Examples:
        aionlog diff /var/lib/aion --between 100000 120000
        aionlog diff /var/lib/aion --between 2h 10m --json
        aionlog diff /backup/a /backup/b

      Exit codes: 0 no difference; 1 a difference; 2 corruption, or a state that the directory \
      does not have; 64 the command line is wrong.
      """)

  @Argument(help: "Two data directories, or one with --between.")
  var directories: [String]

  @Option(
    parsing: .upToNextOption, help: "Two moments, each an index or a time as for `state --at`.")
  var between: [When] = []

  @OptionGroup var format: Format

  func validate() throws {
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
    states[0].snapshot.forEachChange(to: states[1].snapshot) { change in
      count += 1
      output.line(format.isJSON ? change.fields.description : change.words)
    }
    return (count > 0, states.map(\.missingEnd))
  }

  private func compareMembers(_ first: DataDirectory, _ second: DataDirectory) throws -> Outcome {
    let comparison = try MemberComparison(first, second)
    var output = Output()
    for line in format.isJSON ? comparison.jsonLines : comparison.lines { output.line(line) }
    return (comparison.difference != nil, comparison.missingEnds)
  }
}
