import AionInspection
import AionModel
import AionOutput
import AionText
import ArgumentParser

struct Repair: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "repair",
    abstract: "Save what is intact in a corrupt directory into a new one.",
    discussion: """
      Without --into, nothing is written: the output lists what can be saved and what is lost. The \
      damaged directory is never changed. Keep it until the new one is in service.

      The new directory gets the newest intact snapshot and the entries after it, up to the first \
      lost one. Later entries are left out, because they may depend on it. --left-out writes them \
      to FILE, as a list for doing the same changes again by hand. FILE.keys gets the last value \
      that they put at each key, for aionctl metadata import. A conditional write may have been \
      rejected, so its value goes to FILE.keys-conditional. A database's keys get files of their \
      own, such as FILE.keys-of-2.

      --with names a copy of the directory, or another member's directory. Lost entries are taken \
      from there if both logs prove to be the same around them. The lost end of a closed log is \
      taken from a copy of the closed directory, or from a member that has committed it.

      If the other members of the group run, this command is not needed: a corrupt member gets its \
      data from them. If a majority is lost for good, see `aionlog recover --help`.

      Examples:
        aionlog repair /var/lib/aion
        aionlog repair /var/lib/aion --with /backup/aion --into /var/lib/aion.new
        aionlog repair /var/lib/aion --into /var/lib/aion.new --accept-loss 120001

      Exit codes: 0 nothing is lost, or the new directory was made; 2 entries would be lost, or \
      nothing can be saved; 64 the command line is wrong.
      """)

  @Argument(help: "The corrupt data directory.")
  var directory: String

  @Option(
    name: .customLong("with"),
    help: "A directory that may have the lost entries. Can be given several times.")
  var others: [String] = []

  @Option(help: "The new directory. It must not exist yet, or be empty.")
  var into: String?

  @Option(help: "Go on without this entry and all later ones. The output says which index to give.")
  var acceptLoss: UInt64?

  @Option(help: "Write the entries that are left out to this new file, as `aionlog dump` does.")
  var leftOut: String?

  @Option(help: "The member's name, if it is lost, too.")
  var name: String?

  @OptionGroup var format: Format

  func validate() throws {
    try validateNewDirectory(into, name: name, sources: [directory] + others)
    guard let leftOut else { return }
    let directories = [directory] + others + [into].compactMap(\.self)
    do throws(RepairRefusal) {
      try RepairPlan.requirePlace(ofList: leftOut, outside: directories)
    } catch {
      throw ValidationError(error.reason)
    }
  }

  func run() throws {
    try reportingFaults {
      do {
        return try repair()
      } catch let refusal as RepairRefusal {
        StandardError.print("aionlog: \(refusal)")
        return .damaged
      }
    }
  }

  private func repair() throws -> Verdict {
    let data = try DataDirectory(path: directory)
    let plan = try RepairPlan(
      for: data, name: name, with: try others.map { try DataDirectory(path: $0) })
    for line in format.isJSON ? [plan.fields.description] : plan.lines(for: directory) {
      StandardOutput.print(line)
    }
    let accepted = acceptLoss.map { LogIndex($0) }
    if let accepted, plan.firstLost == nil {
      StandardError.print("aionlog: no entry is lost, so --accept-loss \(accepted) drops nothing")
    }
    // Refused before the list is written, because the list must not exist at the next attempt.
    if let into {
      try plan.requireWritable(data, into: into, acceptingLossFrom: accepted, now: .now)
    }
    if let leftOut {
      let files = try plan.writeLeftOut(
        of: directory, to: leftOut, as: format.isJSON ? .json : .text)
      if files.isEmpty { StandardError.print("aionlog: no entry is left out; no file was written") }
      for file in files.dropFirst() {
        StandardError.print("aionlog: wrote \(file.shown), for aionctl metadata import")
      }
    }
    guard let into else {
      if !format.isJSON {
        StandardOutput.print("no directory was written; --into NEW makes the new one")
      }
      return plan.firstLost == nil ? .clean : .damaged
    }
    try plan.write(from: data, into: into, acceptingLossFrom: accepted, now: .now)
    var made = try Overview(of: try DataDirectory(path: into))
    made.advice = Advice(after: plan, of: data, into: into).lines
    var output = Output()
    if format.isJSON {
      try output.json(made)
    } else {
      for line in [""] + made.lines { output.line(line) }
    }
    return made.verdict
  }
}
