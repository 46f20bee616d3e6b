import AionCluster
import AionOutput
import AionRPC
import ArgumentParser
import ClusterRig
import Foundation

struct TransactionsBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "transactions",
    abstract:
      "Transfers between accounts: embedded beside SQLite, and three aiond beside three etcd.",
    discussion: """
      A transfer reads two random accounts as JSON, and writes both durably. The stores take turns \
      in each round. Afterwards the accounts must show every transfer once. SQLite has WAL and \
      synchronous=FULL. Each client of a cluster has its own connection to the leader. It reads \
      both accounts in one request: our get of many keys, or a Txn of etcd.

      All stores use the same code for the JSON, and each ratio is the median of the rounds' \
      ratios. A transfer cannot be faster than a single write on the same machine, because it \
      waits for the same fsync and reads two keys as well. The benchmark also counts the log \
      entries that each increment takes when many tasks of one process increment one key.
      """)

  enum Part: String, CaseIterable, ExpressibleByArgument { case embedded, counter, group }

  @Option(help: "Measure this only.") var only: Part?
  @Option(help: "The number of accounts.") var accounts = 10_000
  @Option(help: "Rounds; each measures every store once.") var rounds = 5
  @Option(help: "Seconds of one measurement.") var seconds = 2
  @Option(help: "Where to put the data directories; must be on the disk to measure.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench"
  @Flag(help: "Print JSON.") var json = false

  private var folder: String {
    directory + "/transactions-\(ProcessInfo.processInfo.processIdentifier)"
  }

  func validate() throws {
    guard rounds > 0, seconds > 0, accounts > 1 else {
      throw ValidationError("rounds and seconds: above 0; accounts: above 1")
    }
  }

  func run() async throws {
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    var samples: [Sample] = []
    for part in only.map({ [$0] }) ?? Part.allCases {
      StandardError.print("measuring: \(part)")
      switch part {
      case .embedded: samples += try await embeddedAlone() + embedded(tasks: 64)
      case .counter:
        samples.append(
          try await withDurableControlPlane(at: folder + "/counter") {
            try await counter(on: $0, "embedded")
          })
      case .group: samples += try await group()
      }
    }
    StandardOutput.print(
      json
        ? String(decoding: try JSONEncoder().encode(samples), as: UTF8.self)
        : Table(of: samples).text)
  }

  private func embeddedAlone() async throws -> [Sample] {
    try await withDurableControlPlane(at: folder + "/aion-1") { plane in
      try await withDurableControlPlane(at: folder + "/aion-executor") { other in
        try await compare(
          [
            "embedded": [PlaneBank(plane: plane)],
            "SQLite": [SQLiteBank(at: folder + "/sqlite-1")],
            "embedded on its executor": [PlaneBank(plane: other, executor: other.executor)],
            "SQLite behind a queue": [QueuedSQLiteBank(at: folder + "/sqlite-queue")],
          ], pairs: [(0, 1), (2, 1), (0, 3)])
      }
    }
  }

  private func embedded(tasks: Int) async throws -> [Sample] {
    try await withDurableControlPlane(at: "\(folder)/aion-\(tasks)") { plane in
      try await compare([
        "embedded": Array(repeating: PlaneBank(plane: plane), count: tasks),
        "SQLite": Array(repeating: SQLiteBank(at: "\(folder)/sqlite-\(tasks)"), count: tasks),
      ])
    }
  }

  private func group() async throws -> [Sample] {
    let rig = try await ClusterRig.readyGroup(in: folder + "/aiond")
    defer { rig.close() }
    let clients = (0..<64).map { rig.benchmarkClient($0) }
    let etcd = try EtcdService(in: folder + "/etcd", record: BenchmarkRecord(), tls: nil)
    defer { etcd.close() }
    let port = try etcd.membersFromLeader()[0].port
    return try await compare([
      "three aiond": clients.map { PlaneBank(plane: $0) },
      "three etcd": clients.map { _ in try EtcdBank(port: port) },
    ]) + [counter(on: clients[0], "three aiond")]
  }

  private func counter(on plane: some CommandProposer, _ name: String) async throws -> Sample {
    let (tasks, each) = (32, 50)
    let counters = Keyspace<Int>("counter/")
    var sample = Sample(name: "\(name), \(tasks) on one key: entries for 1,000 increments")
    for _ in 0..<rounds {
      let before = try await plane.put(0, at: "a", in: counters)
      _ = try await sum(over: 0..<tasks) { _ in
        for _ in 0..<each {
          try await plane.atomically {
            try $0.put(await ($0.get("a", from: counters) ?? 0) + 1, at: "a", in: counters)
          }
        }
        return each
      }
      let state = try await plane.snapshot()
      guard try state.get("a", from: counters) == tasks * each else {
        throw BenchmarkFailure("an increment is lost")
      }
      sample.add(Double(state.applied.rawValue - before.rawValue) * 1_000 / Double(tasks * each))
    }
    return sample
  }

  /// - Parameters:
  ///   - stores: Each with a bank for every task.
  ///   - pairs: The places of the stores whose ratios are shown.
  private func compare(
    _ stores: KeyValuePairs<String, [any Bank]>, pairs: [(ours: Int, other: Int)] = [(0, 1)]
  ) async throws -> [Sample] {
    var made = stores.map { _ in 0 }
    for (_, banks) in stores {
      _ = try await sumOverAccounts(of: banks) { bank, name in
        try await bank.open(name)
        return 0
      }
    }
    let names = stores.map { "\($0.key), \($0.value.count) at a time: transfers a second" }
    let samples = try await Sample.inTurns(names, rounds: rounds) { place, round in
      let start = ContinuousClock.now
      let count = try await transfers(
        at: stores[place].value, in: round, until: start + .seconds(seconds))
      made[place] += count
      return Double(count) / (ContinuousClock.now - start).seconds
    }
    let ratios = pairs.map { ours, other in
      samples[ours].percent(
        of: samples[other], called: "  \(stores[ours].key), in percent of \(stores[other].key)")
    }
    for (store, count) in zip(stores, made) {
      guard
        try await sumOverAccounts(of: store.value, { try await $0.account($1).transfers }) == 2
          * count
      else {
        throw BenchmarkFailure("\(store.key): the accounts do not show \(count) transfers")
      }
    }
    return samples + ratios
  }

  private func transfers(
    at banks: [any Bank], in round: Int, until end: ContinuousClock.Instant
  ) async throws -> Int {
    try await sum(over: banks.indices, on: banks[0].executor) { [accounts] task in
      var random = SplitMix64(seed: UInt64(round * banks.count + task))
      var count = 0
      while .now < end {
        let source = Int.random(in: 0..<accounts, using: &random)
        let target = (source + .random(in: 1..<accounts, using: &random)) % accounts
        try await banks[task].transfer(from: "\(source)", to: "\(target)")
        count += 1
      }
      return count
    }
  }

  private func sumOverAccounts(
    of banks: [any Bank], _ body: @escaping @Sendable (any Bank, String) async throws -> Int
  ) async throws -> Int {
    try await sum(over: banks.indices) { [accounts] task in
      var sum = 0
      for number in stride(from: task, to: accounts, by: banks.count) {
        sum += try await body(banks[task], "\(number)")
      }
      return sum
    }
  }
}
