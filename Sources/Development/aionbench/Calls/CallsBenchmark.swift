import AionCluster
import AionOutput
import AionRPC
import ArgumentParser
import Foundation

struct CallsBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "calls",
    abstract: "The calls on keys, one by one: embedded beside SQLite, and served beside etcd.",
    discussion: """
      Keys have 30 bytes, and values are structs of three fields, in Foundation's JSON on both \
      sides. Reads and lone writes go to random keys. The ratio is the other side's figure divided \
      by ours, so above 1 we are ahead. Each round loads a share of the keys, and the deletion has \
      one round.

      SQLite has prepared statements, WAL, synchronous=FULL and a table WITHOUT ROWID. Embedded, \
      memory is the growth of a process that opens the compacted directory, beside the size of \
      SQLite's file.

      Served, one aiond runs beside one etcd, and all reads are linearizable. etcd is left out \
      unless PATH has etcd and etcdctl. aionctl and etcdctl run once for each call. The table \
      "released" compares a restart and an import with those of the programs in --released.

      With --through, swift compares RemoteControlPlane with a bare gRPC client, http compares the \
      HTTP interface with etcd's JSON gateway, and aionctl compares with etcdctl. Four keys are \
      read in one request, which is our get of many keys or a Txn. etcd's pages have an upper \
      bound as well as a limit, because etcd visits every key of a range; that favours etcd, since \
      an application seldom knows the bound. On one key, the 64 tasks share our Swift client. \
      Otherwise each has a connection, and repeats a get and a conditional put until it wins.

      A server's memory is what is resident after the rows before it, and etcd's includes the \
      mapped pages of its file. A restart lasts from the start of the process to its first write, \
      and ours follows a compaction. etcd has no import, so that row has our time alone.

      With --released, each server gets the keys, compacts them, and restarts from its own \
      directory. Then each aionctl imports the same file into an empty server of its release.

      With --shapes, there is a table for each of five types of typed keys and values, embedded \
      and never compacted, with 100,000 keys by default. SQLite has native columns for the parts \
      of keys, for integers and for strings. With --through swift, a client of one aiond runs \
      beside the embedded store. --growth shows memory and times at two sizes, each case in a new \
      process.

      The number of keys is cut to what fits the largest quota, and the table's header says what \
      ran.
      """)

  @Option(
    parsing: .upToNextOption,
    help: "The interfaces; each has a table. (default: embedded, or released with --released)")
  var through: [CallInterface] = []
  @Flag(help: "Measure typed keys and values beside SQLite, and no other table.") var shapes = false
  @Flag(help: "Measure how memory, opening and closing grow, and no other table.") var growth =
    false
  @Option(help: "A folder with the aiond and aionctl of another release.") var released: String?
  @Option(
    help: """
      The number of keys; it is cut to what fits the largest room. (default: 1000000, or 200000 \
      beside etcd)
      """)
  var keys: Int?
  @Option(help: "The bytes of a value's JSON.") var valueSize = CallWorkload.defaultValueSize
  @Option(help: "The order in which the keys are loaded.") var order = CallWorkload.Order.ordered
  @Option(parsing: .upToNextOption, help: "Measure these rows only; the keys are always loaded.")
  var only: [Call] = []
  @Option(help: "Rounds; the median counts.") var rounds = 3
  @Option(help: "How long a round repeats a short call.") var milliseconds = 400
  @Option(help: "Where to make a folder, calls, for the data; removed at the end.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench"
  @Flag(help: "Print JSON.") var json = false

  private var interfaces: [CallInterface] {
    guard released != nil else { return through.isEmpty ? [.embedded] : through }
    return through.contains(.released) ? through : through + [.released]
  }

  func validate() throws {
    guard rounds > 0, milliseconds > 0, keys ?? .max > Call.pageLength else {
      throw ValidationError("rounds and milliseconds: above 0; keys: above \(Call.pageLength)")
    }
    guard (CallRecord.smallestSize...512_000).contains(valueSize) else {
      throw ValidationError("value-size: \(CallRecord.smallestSize) to 512000")
    }
    guard released != nil || !through.contains(.released) else {
      throw ValidationError("the table released needs --released")
    }
    guard !shapes || [[], [.embedded], [.swift]].contains(through) else {
      throw ValidationError("--shapes runs through embedded, or through swift")
    }
    for call in only where !interfaces.contains(where: { $0.calls.contains(call) }) {
      throw ValidationError("no chosen table has the row \(call.rawValue); see --through")
    }
  }

  func run() async throws {
    var reports: [CallsReport] = []
    func show(_ report: CallsReport) {
      if !json { StandardOutput.print(report.text) }
      reports.append(report)
    }
    if shapes {
      show(try await table(of: Shape.counters))
      show(try await table(of: Shape.timers))
      show(try await table(of: Shape.orders))
      show(try await table(of: Shape.labels))
      show(try await table(of: Shape.series))
    }
    if growth {
      let folder = try WorkFolder(at: directory + "/calls", of: "aionbench")
      defer { folder.remove() }
      show(try .growth(of: keys ?? CallWorkload.defaultCount, in: folder.path))
    }
    for interface in interfaces where !shapes && !growth && !calls(of: interface).isEmpty {
      show(try await table(of: interface))
    }
    if json { StandardOutput.print(try ["tables": reports].jsonText()) }
  }

  private func table<Key, Value>(of shape: Shape<Key, Value>) async throws -> CallsReport {
    let folder = try WorkFolder(at: directory + "/calls", of: "aionbench")
    defer { folder.remove() }
    let trial = ShapeTrial(
      shape: shape, count: keys ?? 100_000, rounds: rounds, duration: .milliseconds(milliseconds))
    let plane = try await DurableControlPlane.open(at: folder.path + "/embedded")
    try await plane.setMetadataRoom(Limits.largestMetadataRoom)
    let embedded = PlaneShapeStore(plane: plane, keyspace: shape.keyspace)
    let report: CallsReport
    if through == [.swift] {
      let remote = RemoteKeyStore(
        on: try CallServer(.aiond(programs: nil), in: folder.path + "/aiond"))
      report = try await trial.table(
        of: PlaneShapeStore(plane: remote.plane, keyspace: shape.keyspace), beside: embedded,
        named: ["client", "embedded"], hasGoals: false)
      await remote.close()
    } else {
      let sqlite = try SQLiteShapeStore(shape, in: SQLiteConnection(at: folder.path + "/sqlite"))
      report = try await trial.table(
        of: embedded, beside: sqlite, named: ["embedded", "SQLite"], hasGoals: true)
    }
    await plane.close()
    return report
  }

  private func calls(of interface: CallInterface) -> [Call] {
    interface.calls.filter { only.isEmpty || only.contains($0) }
  }

  private func table(of interface: CallInterface) async throws -> CallsReport {
    let folder = try WorkFolder(at: directory + "/calls", of: "aionbench")
    defer { folder.remove() }
    let workload = CallWorkload(keys: keys ?? interface.defaultKeys, valueSize: valueSize)
    let stores = try await stores(of: interface, for: workload, in: folder.path)
    let result = await Task { [path = folder.path] in
      try await compare(stores, through: interface, on: workload, in: path)
    }.result
    for store in stores { await store.close() }
    return try result.get()
  }

  /// Ours comes first.
  private func stores(
    of interface: CallInterface, for workload: CallWorkload, in folder: String
  ) async throws -> [any KeyStore] {
    func aiond(_ name: String = "aiond", from programs: String? = nil) throws -> CallServer {
      try CallServer(.aiond(programs: programs), in: "\(folder)/\(name)")
    }
    func store<Connection: KeyConnection>(
      _ server: CallServer, _: Connection.Type
    ) -> any KeyStore {
      BlockingKeyStore<Connection>(on: server, holding: workload)
    }
    func etcd(_ connection: (some KeyConnection).Type) throws -> [any KeyStore] {
      guard EtcdService.isInstalled else {
        StandardError.print("etcd is left out, because PATH lacks etcd or etcdctl.")
        return []
      }
      return [store(try CallServer(.etcd, in: folder + "/etcd"), connection)]
    }
    switch interface {
    case .embedded:
      let sqlite = try SQLiteKeyStore(at: folder + "/sqlite")
      return [try await EmbeddedKeyStore(at: folder + "/embedded"), sqlite]
    case .swift: return try [RemoteKeyStore(on: aiond())] + etcd(EtcdGRPC.self)
    case .http: return try [store(aiond(), AiondHTTP.self)] + etcd(EtcdGateway.self)
    case .aionctl: return try [store(aiond(), Aionctl.self)] + etcd(Etcdctl.self)
    case .released:
      return try [aiond(), aiond("released", from: released)].map { store($0, AiondHTTP.self) }
    }
  }

  private func compare(
    _ stores: [any KeyStore], through interface: CallInterface, on workload: CallWorkload,
    in folder: String
  ) async throws -> CallsReport {
    let transactions = workload.transactions(in: order)
    let shown = calls(of: interface)
    let exportPath = folder + "/export"
    let sides = stores.map(\.title)
    var report = CallsReport(of: workload, order: order, through: interface, sides: sides)
    for call in [.load] + shown.filter({ $0 != .load }) {
      StandardError.print("measuring: \(interface.rawValue), \(call.rawValue)")
      if call == .import { try workload.export(in: order, to: exportPath) }
      let rounds = call == .deletion ? 1 : call == .load ? min(rounds, transactions.count) : rounds
      let samples = try await Sample.inTurns(sides, rounds: rounds) { side, round in
        let trial = CallTrial(
          store: stores[side], workload: workload, round: round, exportPath: exportPath,
          duration: .milliseconds(milliseconds))
        let share = transactions.count * round / rounds..<transactions.count * (round + 1) / rounds
        return try await trial.measure(call, loading: transactions[share])
      }
      if call == .load { for store in stores { try await store.compact() } }
      guard shown.contains(call) else { continue }
      report.add(
        call.rawValue, titled: call.title(in: workload, through: interface),
        goal: call.goal(in: workload, through: interface), samples: samples)
    }
    return report
  }
}
