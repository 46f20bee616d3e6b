import AionOutput
import ArgumentParser
import Foundation

/// Counts the instructions of an operation, which hardly depend on other work on the machine.
struct InstructionsBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "instructions",
    abstract: "Processor instructions of the hot paths, counted by valgrind, beside a baseline.",
    discussion: """
      It exits with 1 when a path takes more than the baseline and the tolerance. The committed \
      baseline is for Swift 6.3 on Debian 12 for x86-64. Counts of other compilers, libraries or \
      kinds of processor do not compare: there, --save a baseline before you change something.
      """)

  @Option(help: "A hot path; repeat it for several. All: \(HotPath.names).")
  var only: [HotPath] = []

  @Option(help: "The file with the counts to compare with.")
  var baseline = FileManager.default.currentDirectoryPath + "/fixtures/instructions.json"

  @Option(help: "Per cent by which a count may be above its baseline.")
  var tolerance = 3.0

  @Flag(help: "Write the counts into the baseline instead of comparing.")
  var save = false

  @Option(help: "A folder for callgrind's files, which callgrind_annotate explains.")
  var profiles: String?

  @Option(help: "Where to make a folder, instructions, for data directories; removed at the end.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench"

  @Flag(help: "Print one JSON object.")
  var json = false

  func validate() throws {
    guard tolerance >= 0 else { throw ValidationError("the tolerance must not be negative") }
  }

  func run() async throws {
    let paths = only.isEmpty ? HotPath.allCases : only
    let known = try InstructionBaseline.read(baseline)
    if !save { try requireCounts(of: paths, in: known) }
    let folder = try WorkFolder(at: directory + "/instructions", of: "aionbench")
    defer { folder.remove() }
    if let profiles {
      try FileManager.default.createDirectory(atPath: profiles, withIntermediateDirectories: true)
    }
    var counts: [InstructionCount] = []
    for path in paths {
      StandardError.print("counting \(path.rawValue)")
      let instructions = try await instructions(of: path, in: folder.path)
      counts.append(
        InstructionCount(
          path: path.rawValue, instructions: instructions, baseline: known[path.rawValue]))
    }
    try report(counts)
    if save { try InstructionBaseline.save(counts, to: baseline) } else { try compare(counts) }
  }

  private func requireCounts(of paths: [HotPath], in known: [String: Int]) throws {
    let missing = paths.map(\.rawValue).filter { known[$0] == nil }
    guard missing.isEmpty else {
      throw ValidationError(
        "\(baseline) has no count of \(missing.joined(separator: ", ")); run this with --save "
          + "on the sources to compare with")
    }
  }

  private func compare(_ counts: [InstructionCount]) throws {
    let slower = counts.filter { ($0.change ?? 0) * 100 > tolerance }
    guard slower.isEmpty else {
      StandardError.print(
        "more than \(tolerance) % above the baseline: "
          + slower.map(\.path).joined(separator: ", "))
      throw ExitCode.failure
    }
  }

  private func instructions(of path: HotPath, in folder: String) async throws -> Int {
    let callgrind = Callgrind(folder: profiles ?? folder)
    var totals: [Int] = []
    for count in [path.counts.shorter, path.counts.longer] {
      let plane = "\(folder)/\(path.rawValue)-\(count)"
      try await path.prepare(count, at: plane)
      totals.append(
        try callgrind.instructions(
          "\(path.rawValue)-\(count)", ["hot-path", path.rawValue, "\(count)", plane]))
      try FileManager.default.removeItem(atPath: plane)
    }
    return (totals[1] - totals[0]) / (path.counts.longer - path.counts.shorter)
  }

  private func report(_ counts: [InstructionCount]) throws {
    if json {
      StandardOutput.print(try ["instructions": counts].jsonText())
      return
    }
    var table = Table(header: ["instructions an operation", "now", "baseline", "change"])
    for count in counts {
      table.add([
        count.path, grouped(Double(count.instructions)),
        count.baseline.map { grouped(Double($0)) } ?? "-",
        count.change.map { String(format: "%+.1f %%", $0 * 100) } ?? "-",
      ])
    }
    StandardOutput.print(table.text)
  }
}
