import AionModel
import AionOutput
import ArgumentParser
import ClusterRig
import Foundation

struct WatchBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "watch",
    abstract: "What watchers cost a server, beside etcd.",
    discussion: """
      One aiond and one etcd on loopback. Each watcher has a connection, and gets the keys and \
      values under one prefix. Both stores get the same writes over HTTP, with values of 100 \
      bytes. The figures are the servers' CPU time, as medians. Needs etcd.

      The interfaces are measured one after the other. Over HTTP both stores send a stream, and \
      ours has server-sent events. Our own protocol sends each watcher a heartbeat every second, \
      by which the watcher leaves a member that is cut off.
      """)

  @Option(help: "The number of watchers.") var watchers = 1_000
  @Option(help: "The rounds for each figure of the watchers.") var rounds = 9
  @Flag(help: "Print one JSON object.") var json = false

  private static let batchLength = 1_000

  func validate() throws {
    guard (1...16_000).contains(watchers), (1...20).contains(rounds) else {
      throw ValidationError("--watchers is 1 to 16,000, and --rounds 1 to 20")
    }
  }

  func run() throws {
    let folder = "\(FileManager.default.temporaryDirectory.path)/aionbench-watch-\(getpid())"
    RigInterruption.onExit { try? FileManager.default.removeItem(atPath: folder) }
    let doors = BareWatcher.Door.allCases
    var figures: [String: [Sample]] = [:]
    for door in doors {
      figures[door.rawValue] = try measure(door, at: LoneStore(isEtcd: door.isOfEtcd, in: folder))
    }
    if json { return StandardOutput.print(try figures.jsonText()) }
    show(doors.map(\.rawValue), of: figures, as: "\(watchers) watchers")
  }

  private func show(_ names: [String], of figures: [String: [Sample]], as title: String) {
    let columns = names.compactMap { figures[$0] }
    var table = Table(header: [title] + names)
    for (row, sample) in columns[0].enumerated() {
      table.add([sample.name] + columns.map { String(format: "%.2f", $0[row].median) })
    }
    StandardOutput.print(table.text)
  }

  private func measure(_ door: BareWatcher.Door, at store: LoneStore) throws -> [Sample] {
    StandardError.print("watching \(door.rawValue) …")
    var generator = SplitMix64(seed: 1)
    var clients: [BareWatcher] = []
    func connect(_ prefix: (Int) -> String) throws {
      clients = []
      for number in 0..<watchers { clients.append(try store.watcher(of: prefix(number), by: door)) }
    }
    func sample(_ name: String, _ work: (_ value: String) throws -> Void) throws -> Sample {
      var sample = Sample(name: name)
      for _ in 0..<rounds {
        for client in clients { try client.stayAlive() }
        let before = try store.settledTime()
        try work(Self.value(by: &generator))
        sample.add((try store.settledTime() - before) / .milliseconds(1))
      }
      return sample
    }
    try connect { "w/\($0)/" }
    let idle = try sample("an idle second, ms") { _ in Thread.sleep(forTimeInterval: 1) }
    let unwatched = try sample("a put that nobody watches, ms") { try store.put([("other", $0)]) }
    var sent = Sample(name: "  sent for it, kB")
    let batch = try sample("a batch with a key for each of up to 1,000, ms") { value in
      let receivers = clients.prefix(Self.batchLength)
      let before = receivers.reduce(0) { $0 + $1.receivedBytes }
      try store.put(receivers.indices.map { ("w/\($0)/key", value) })
      for client in receivers { try client.receive(value) }
      sent.add(Double(receivers.reduce(-before) { $0 + $1.receivedBytes }) / 1_000)
    }
    try connect { _ in "all/" }
    let watched = try sample("a put that all watch, ms") { value in
      try store.put([("all/key", value)])
      for client in clients { try client.receive(value) }
    }
    return [unwatched, watched, batch, sent, idle]
  }

  private static func value(by generator: inout SplitMix64) -> String {
    (0..<10).map { _ in String(generator.next() >> 24 | 1 << 39, radix: 16) }.joined()
  }
}
