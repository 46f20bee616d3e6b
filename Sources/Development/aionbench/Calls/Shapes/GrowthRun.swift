import AionCluster
import AionInspection
import AionOutput
import ArgumentParser
import Foundation

/// The process in which `aionbench calls --growth` measures one case. Another would reuse the
/// memory that it has freed. It prints its figures as a JSON array.
struct GrowthRun: AsyncParsableCommand {
  static let name = "growth"
  static let configuration = CommandConfiguration(
    commandName: name, abstract: "Measure one case of `aionbench calls --growth`.",
    shouldDisplay: false)

  /// In the order of their runs. A case that adds no keys uses the directory of the one before.
  enum Case: String, CaseIterable, ExpressibleByArgument {
    case load, history, closed, compacted, observed, deleted, expiring, moves, inMemory, crashes

    var rows: [String] {
      switch self {
      case .load: ["memory after loading, MiB", "close after loading, ms"]
      case .history: ["DirectoryReader gives all changes, ms"]
      case .observed: ["an observer's first listing, ms", "a put until it is observed, µs"]
      case .inMemory: ["loading and listing an InMemoryControlPlane, ms"]
      case .crashes: ["a CrashTest of two puts beside a hundredth of the keys, ms"]
      case .closed:
        ["opening after that close, ms", "its memory, MiB", "close after only reading, ms"]
      case .compacted: ["opening after a compaction, ms", "its memory, MiB"]
      case .deleted: ["memory after 99 % are deleted, MiB"]
      case .expiring: ["memory after loading with a TTL, MiB"]
      case .moves: ["a transaction that moves a prefix for every 250 keys, ms"]
      }
    }
  }

  @Argument(help: "The case.") var `case`: Case
  @Argument(help: "The folder for the data.") var folder: String
  @Argument(help: "The number of keys.") var count: Int

  private var numbers: TypedKeyspace<Int, Int> { Keyspace<Int>("number/").keyed(by: Int.self) }

  func run() async throws {
    let start = ContinuousClock.now
    switch `case` {
    case .history:
      var changes = 0
      for _ in try DirectoryReader(at: folder + "/store").changes(in: numbers) { changes += 1 }
      guard changes == count else { throw BenchmarkFailure("\(changes) changes were read") }
    case .inMemory:
      let store = InMemoryControlPlane()
      try await load(count, into: store)
      guard try await store.list(numbers, limit: .max).count == count else {
        throw BenchmarkFailure("keys are lost")
      }
    case .crashes:
      try await CrashTest().run(
        preparing: { try await load(count / 100, into: $0) },
        { for key in 0..<2 { try await $0.put(-1, at: key, in: numbers) } },
        check: { store, _ in _ = try await store.list(numbers, limit: .max) })
    default: return try await runOnStore()
    }
    StandardOutput.print(try [(ContinuousClock.now - start).seconds * 1e3].jsonText())
  }

  private func runOnStore() async throws {
    let before = try MemoryUse.resident().bytes
    func mebibytes() throws -> Double {
      Double(try MemoryUse.resident().bytes - before) / 1_048_576
    }
    let path = folder + ([.expiring, .moves].contains(`case`) ? "/\(`case`)" : "/store")
    let start = ContinuousClock.now
    let store = try await DurableControlPlane.open(at: path)
    var figures = [(ContinuousClock.now - start).seconds * 1e3, try mebibytes()]
    switch `case` {
    case .load, .expiring:
      try await load(count, into: store, ttl: `case` == .load ? nil : .seconds(3_600))
      try await settle()
      figures = [try mebibytes()]
    case .closed, .compacted:
      guard try await store.count(numbers) == count else { throw BenchmarkFailure("keys are lost") }
    case .deleted:
      try await store.deleteAll(from: numbers, after: count / 100)
      try await settle()
      figures = [try mebibytes()]
    case .observed: figures = try await observe(store)
    case .history, .inMemory, .crashes: preconditionFailure("\(`case`) opens no store here")
    case .moves: figures = [try await moves(in: store).seconds * 1e3]
    }
    figures.append(await ContinuousClock().measure { await store.close() }.seconds * 1e3)
    if `case` == .closed {
      _ = try await withDurableControlPlane(at: path) { try await $0.compact() }
    }
    StandardOutput.print(try Array(figures.prefix(`case`.rows.count)).jsonText())
  }

  private func observe(_ store: DurableControlPlane) async throws -> [Double] {
    var states = store.observe(numbers).makeAsyncIterator()
    let first = try await ContinuousClock().measure { _ = try await states.next() }
    let puts = try await ContinuousClock().measure {
      for key in 0..<100 {
        try await store.put(-1 - key, at: key * count / 100, in: numbers)
        _ = try await states.next()
      }
    }
    return [first.seconds * 1e3, puts.seconds * 1e4]
  }

  private func load(
    _ count: Int, into store: some CommandProposer, ttl: Duration? = nil
  ) async throws {
    try await store.setMetadataRoom(Limits.largestMetadataRoom)
    for first in stride(from: 0, to: count, by: 1_000) {
      try await store.atomically { edit in
        for number in first..<min(first + 1_000, count) {
          try edit.put(number, at: number, in: numbers, ttl: ttl)
        }
      }
    }
  }

  /// The store looks after its memory once a second. A small one returns none.
  private func settle() async throws {
    if count >= 100_000 { try await Task.sleep(for: .seconds(3)) }
  }

  private func moves(in store: DurableControlPlane) async throws -> Duration {
    let files = Keyspace<Int>("file/").keyed(by: Int.self, Int.self)
    let folders = count / 250
    try await store.atomically { edit in
      for file in 0..<2 * folders { try edit.put(file, at: (file / 2, file), in: files) }
    }
    return try await ContinuousClock().measure {
      try await store.atomically { edit in
        for folder in 0..<folders {
          for (file, size) in try await edit.list(files.within(folder)) {
            try edit.put(size, at: (folders + folder, file), in: files)
          }
          try edit.deleteAll(from: files.within(folder))
        }
      }
    }
  }
}

extension CallsReport {
  /// The table of `aionbench calls --growth`, whose other side has a tenth of the keys.
  static func growth(of count: Int, in folder: String) throws -> CallsReport {
    let sizes = [count, count / 10]
    let sides = sizes.map { "\(grouped(Double($0))) keys" }
    var report = CallsReport(named: "growth", titled: "embedded", keys: count, sides: sides)
    for chosen in GrowthRun.Case.allCases {
      let figures = try sizes.map { size in
        let own = "\(folder)/\(size)"
        try FileManager.default.createDirectory(atPath: own, withIntermediateDirectories: true)
        let output = try ChildProcess.output(
          of: OwnProgram.path, [GrowthRun.name, chosen.rawValue, own, "\(size)"])
        return try JSONDecoder().decode([Double].self, from: Data(output.utf8))
      }
      for (place, title) in chosen.rows.enumerated() {
        var samples = sides.map(Sample.init)
        for side in samples.indices { samples[side].add(figures[side][place]) }
        report.add("\(chosen)-\(place + 1)", titled: title, goal: nil, samples: samples)
      }
    }
    return report
  }
}
