import AionCluster
import AionOutput
import ArgumentParser
import Foundation

/// Compares tables of ranges with as many shards that have no table record.
struct TablesBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "tables",
    abstract: "Routing, lookup by name, memory and opening: tables beside shards without a record.",
    discussion: """
      Both sides have the same shards, with three voters on a hundred nodes, in the snapshot of a \
      data directory. In each round a new process opens each directory, and then routes a key of \
      random tables. Without a record there is no name, so that side routes again.
      """)

  @Option(help: "Tables, of ten shards each.")
  var tables = 100_000

  @Option(help: "Rounds; the median counts.")
  var rounds = 5

  @Option(help: "Where to make a folder, tables, for the data directories; removed at the end.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench-tables"

  @Flag(help: "Print one JSON object.")
  var json = false

  @Option(help: .hidden)
  var open: String?

  private static let figures = [
    "open, ms", "memory, MiB", "route a key, ns", "find by name, ns", "take a snapshot, ns",
  ]

  func validate() throws {
    guard tables > 0, rounds > 0 else { throw ValidationError("tables and rounds: above 0") }
  }

  func run() async throws {
    if let open {
      return StandardOutput.print(try await measure(open).map { "\($0)" }.joined(separator: " "))
    }
    let folder = try WorkFolder(at: directory + "/tables", of: "aionbench")
    defer { folder.remove() }
    let sides = ["shards", "tables"]
    var samples = sides.map { _ in Self.figures.map { Sample(name: $0) } }
    for side in sides { try await fill("\(folder.path)/\(side)", hasRecords: side == "tables") }
    for round in 1...rounds {
      StandardError.print("round \(round) of \(rounds)")
      for (place, side) in sides.enumerated() {
        let arguments = ["tables", "--tables", "\(tables)", "--open", "\(folder.path)/\(side)"]
        let output = try ChildProcess.output(of: OwnProgram.path, arguments)
        let figures = output.split(whereSeparator: \.isWhitespace).compactMap { Double($0) }
        for (row, figure) in figures.enumerated() { samples[place][row].add(figure) }
      }
    }
    guard !json else {
      return StandardOutput.print(
        try Dictionary(uniqueKeysWithValues: zip(sides, samples)).jsonText())
    }
    var table = Table(header: ["\(tables * 10) shards", "no records", "\(tables) tables", "ratio"])
    for (old, new) in zip(samples[0], samples[1]) {
      table.add([
        old.name + (old.isNoisy || new.isNoisy ? " (noisy)" : ""), grouped(old.median),
        grouped(new.median), String(format: "%.2f", new.median / old.median),
      ])
    }
    StandardOutput.print(table.text)
  }

  private func key(_ number: Int) -> TableKey {
    TableKey(database: .default, relation: RelationID(UInt64(16_384 + number)))
  }

  private func fill(_ path: String, hasRecords: Bool) async throws {
    StandardError.print("writing \(path)")
    let plane = try await DurableControlPlane.open(at: path)
    try await plane.bootstrapDefault(owner: "bench")
    try await RecoverWorkload.add(0, to: plane)
    for start in stride(from: 0, to: tables, by: 100) {
      let commands = (start..<min(start + 100, tables)).flatMap { number -> [Command] in
        let shards = (0..<10).map { place in
          let id = ShardID(UInt32(place))
          let placements = RecoverWorkload.shard(number * 10 + place, leader: place).placements
          return ShardDescriptor(
            key: ShardKey(table: key(number), shard: id),
            placements: placements.map { ShardPlacement(shard: id, node: $0.node, role: $0.role) })
        }
        guard hasRecords else { return shards.map(Command.upsertShard) }
        let request = CreateTableRequest(name: "table_\(number)", database: .default)
        return [.createTable(request, placements: shards.map(\.placements))]
      }
      try await plane.propose(CommandBatch(commands))
    }
    try await plane.compact()
    await plane.close()
  }

  /// - Returns: A value for each of `figures`.
  private func measure(_ path: String) async throws -> [Double] {
    let (before, start) = (try MemoryUse.resident(), ContinuousClock.now)
    let plane = try await DurableControlPlane.open(at: path)
    let opening = (ContinuousClock.now - start).seconds * 1_000
    let memory = Double(try MemoryUse.resident().bytes - before.bytes) / Double(1 << 20)
    let state = plane.snapshot()
    var generator = SplitMix64(seed: 1)
    let numbers = (0..<200_000).map { _ in Int.random(in: 0..<tables, using: &generator) }
    let rows = numbers.map { (table: key($0), name: "table_\($0)", key: Array("row \($0)".utf8)) }
    func time(_ body: (Int) throws -> Void) rethrows -> Double {
      let start = ContinuousClock.now
      for place in rows.indices { try body(place) }
      return (ContinuousClock.now - start) / .nanoseconds(1) / Double(rows.count)
    }
    func route(_ place: Int) throws {
      _ = try state.resolveWriteShard(of: rows[place].table, key: rows[place].key)
    }
    func find(_ place: Int) throws {
      guard state.table(named: rows[place].name, in: .default)?.key == rows[place].table else {
        throw BenchmarkFailure("\(rows[place].name) is not found")
      }
    }
    let times = [
      try time(route), try time(state.table(key(0)) == nil ? route : find),
      time { _ in withExtendedLifetime(plane.snapshot()) {} },
    ]
    await plane.close()
    return [opening, memory] + times
  }
}
