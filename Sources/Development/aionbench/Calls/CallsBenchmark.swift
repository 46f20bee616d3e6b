import AionOutput
import ArgumentParser
import Foundation

struct CallsBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "calls",
    abstract: "The calls on keys, one by one: embedded beside SQLite.",
    discussion: """
      Keys have 30 bytes, and values are structs of three fields, in Foundation's JSON on both \
      sides. SQLite has prepared statements, WAL, synchronous=FULL and a table WITHOUT ROWID. \
      Reads and lone puts go to random keys. The ratio is SQLite's figure divided by ours, so \
      above 1 we are ahead. Each round loads a share of the keys, and the deletion has one round. \
      Memory is the growth of a process that opens the compacted directory, beside the size of \
      SQLite's file.
      """)

  @Option(help: "The number of keys; it is cut to what fits the largest room.")
  var keys = CallWorkload.defaultCount
  @Option(help: "The bytes of a value's JSON.") var valueSize = CallWorkload.defaultValueSize
  @Option(help: "The order in which the keys are loaded.") var order = CallWorkload.Order.ordered
  @Option(parsing: .upToNextOption, help: "Measure these rows only; the keys are always loaded.")
  var only: [Call] = []
  @Option(help: "Rounds; the median counts.") var rounds = 3
  @Option(help: "How long a round repeats a short call.") var milliseconds = 400
  @Option(help: "Where to make a folder, calls, for the data; removed at the end.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench"
  @Flag(help: "Print JSON.") var json = false

  func validate() throws {
    guard rounds > 0, milliseconds > 0, keys > Call.pageLength else {
      throw ValidationError("rounds and milliseconds: above 0; keys: above \(Call.pageLength)")
    }
    guard (CallRecord.smallestSize...512_000).contains(valueSize) else {
      throw ValidationError("value-size: \(CallRecord.smallestSize) to 512000")
    }
  }

  func run() async throws {
    let folder = try WorkFolder(at: directory + "/calls", of: "aionbench")
    defer { folder.remove() }
    let sqlite = try SQLiteKeyStore(at: folder.path + "/sqlite")
    let embedded = try await EmbeddedKeyStore(at: folder.path + "/embedded")
    let result = await Task { try await compare(embedded, with: sqlite) }.result
    await embedded.close()
    await sqlite.close()
    let report = try result.get()
    StandardOutput.print(json ? try report.jsonText() : report.text)
  }

  private func compare(_ ours: any KeyStore, with other: any KeyStore) async throws -> CallsReport {
    let stores = [ours, other]
    let workload = CallWorkload(keys: keys, valueSize: valueSize)
    let transactions = workload.transactions(in: order)
    let shown = only.isEmpty ? Call.allCases : only
    var report = CallsReport(of: workload, order: order)
    for call in Call.allCases where call == .load || shown.contains(call) {
      StandardError.print("measuring: \(call.rawValue)")
      let rounds = call == .deletion ? 1 : call == .load ? min(rounds, transactions.count) : rounds
      let samples = try await Sample.inTurns(stores.map(\.title), rounds: rounds) { side, round in
        let trial = CallTrial(
          store: stores[side], workload: workload, round: round,
          duration: .milliseconds(milliseconds))
        let share = transactions.count * round / rounds..<transactions.count * (round + 1) / rounds
        return try await trial.measure(call, loading: transactions[share])
      }
      if call == .load { for store in stores { try await store.compact() } }
      if shown.contains(call) {
        report.add(call, in: workload, ours: samples[0], other: samples[1])
      }
    }
    return report
  }
}
