import AionOutput
import AionRPC
import ArgumentParser
import ClusterRig
import Foundation
import Synchronization

struct HTTPBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "http",
    abstract: "The HTTP interface beside etcd's JSON gateway, waiting clients, and the console.",
    discussion: """
      Three aiond and three etcd on loopback. h2load sends the same key and value to each leader, \
      over HTTP/1.1 with one connection for each client. Needs etcd, etcdctl and h2load.
      """)

  @Option(help: "The number of writing clients.") var clients = 64
  @Option(help: "The number of rounds of five seconds.") var rounds = 3
  @Option(help: "The shards and keys for the console; 0 leaves it out.") var shards =
    1_000_000

  func validate() throws {
    guard (1...512).contains(clients), rounds > 0, (0...10_000_000).contains(shards) else {
      throw ValidationError("--clients is 1 to 512, --rounds above 0, --shards up to 10,000,000")
    }
  }

  func run() async throws {
    guard let program = ProgramPath.find("aiond") else {
      throw ValidationError("aiond is not built beside this program; use tools/aionbench")
    }
    let folder = "\(FileManager.default.temporaryDirectory.path)/aionbench-http-\(getpid())"
    let rig = try ClusterRig(program: program, folder: folder, founders: 3, hasAPI: true)
    RigInterruption.close(rig)
    defer { rig.close() }
    try rig.startAll()
    let plane = RemoteControlPlane(rig.client)
    try await plane.waitForNewestLevel()
    let leader = try await rig.leader()
    let (port, follower) = (try rig.apiPort(of: leader), try rig.apiPort(of: leader % 3 + 1))
    try compareWrites(at: port, in: folder)
    for waiting in [1, 100] { try measure(waiting: waiting, at: follower, writingTo: port) }
    guard shards > 0 else { return }
    try await fill(plane)
    for first in stride(from: 0, to: shards, by: 10_000) {
      let keys = (first..<min(first + 10_000, shards)).map { Array("k/\($0)".utf8) }
      _ = try await plane.propose(CommandBatch(keys.map { .putMetadata($0, value: $0) }))
    }
    try measureConsole(at: follower)
  }

  private func compareWrites(at port: Int, in folder: String) throws {
    let etcd = try EtcdService(
      in: "\(folder)/etcd", record: BenchmarkRecord(isMetadata: true), tls: nil)
    defer { etcd.close() }
    let value = String(repeating: "v", count: 64)
    func rate(_ method: String, _ url: String, _ body: String) throws -> Double {
      try body.write(toFile: "\(folder)/body", atomically: false, encoding: .utf8)
      let said = try ChildProcess.output(
        of: "h2load",
        [
          "--h1", "-D", "5", "-c", "\(clients)", "-d", "\(folder)/body", "-H", ":method: \(method)",
          "-H", "content-type: application/json", url,
        ])
      guard let counts = said.firstMatch(of: /status codes: (\d+) 2xx, 0 3xx, 0 4xx, 0 5xx/),
        let count = Double(counts.1)
      else {
        throw BenchmarkFailure("not all writes were acknowledged:\n\(said)")
      }
      return count / 5
    }
    let pairs = try (0..<rounds).map { _ in
      (
        try rate("PUT", "http://127.0.0.1:\(port)/v1/metadata/key", #"{"value":"\#(value)"}"#),
        try rate(
          "POST", "\(try etcd.leaderEndpoint())/v3/kv/put",
          #"{"key":"a2V5","value":"\#(Data(value.utf8).base64EncodedString())"}"#)
      )
    }
    let ratios = pairs.map { $0 / $1 }.sorted()
    StandardOutput.print(
      """
      \(clients) clients: \(Int(pairs.map(\.0).sorted()[rounds / 2])) writes a second, etcd's \
      gateway \(Int(pairs.map(\.1).sorted()[rounds / 2])); ratios \
      \(ratios.map { String(format: "%.2f", $0) }.joined(separator: " "))
      """
    )
  }

  /// From the sending of a write to its arrival at each of the clients that wait at a follower.
  private func measure(waiting: Int, at port: Int, writingTo leader: Int) throws {
    guard let writer = HTTPConnection(port: leader),
      let first = writer.ask(
        HTTPConnection.request("PUT", "/v1/metadata/w", body: #"{"value":""}"#))?.text.firstMatch(
          of: /"index":"(\d+)"/),
      let start = Int(first.1)
    else { throw BenchmarkFailure("the leader takes no write") }
    let (count, arrived) = (100, DispatchSemaphore(value: 0))
    let times = Mutex<(sent: ContinuousClock.Instant, taken: [Duration])>((.now, []))
    for _ in 0..<waiting {
      Thread.detachNewThread {
        let reader = HTTPConnection(port: port)
        var next = "\(start + 1)"
        for _ in 0..<count {
          let answer =
            reader?.ask(HTTPConnection.request("GET", "/v1/changes?from=\(next)&prefix=w"))?.text
            ?? ""
          if answer.contains("putMetadata") { times.withLock { $0.taken.append(.now - $0.sent) } }
          next = String(answer.split(separator: "\"").dropLast().last ?? "")
          arrived.signal()
        }
      }
    }
    for number in 0..<count {
      Thread.sleep(forTimeInterval: 0.05)
      times.withLock { $0.sent = .now }
      _ = writer.ask(
        HTTPConnection.request("PUT", "/v1/metadata/w", body: #"{"value":"\#(number)"}"#))
      for _ in 0..<waiting { arrived.wait() }
    }
    let taken = times.withLock { $0.taken.sorted() }.map {
      String(format: "%.1f ms", $0 / .milliseconds(1))
    }
    guard taken.count == count * waiting else {
      throw BenchmarkFailure("\(taken.count) of \(count * waiting) changes have arrived")
    }
    StandardOutput.print(
      """
      a change reaches \(waiting) waiting at a follower in \(taken[taken.count / 2]) (median), \
      \(taken[taken.count * 99 / 100]) (p99)
      """
    )
  }

  /// Tables of 10,000 shards, each on three neighbouring nodes. One node is down, and one is
  /// drained.
  private func fill(_ plane: RemoteControlPlane) async throws {
    let nodes = try (0..<1_000).map { try NodeID("node-\($0)") }
    _ = try await plane.propose(
      CommandBatch(
        [.bootstrapDefault(owner: "aion")]
          + nodes.enumerated().flatMap { place, node -> [Command] in
            [
              .upsertNode(NodeDescriptor(id: node, rpcEndpoint: "\(node):7000")),
              .setNodeAttributes(node, to: [.init(key: "zone", value: "zone-\(place % 3)")]),
            ]
          }))
    for first in stride(from: 0, to: shards, by: 10_000) {
      let placements = (0..<min(10_000, shards - first)).map { shard in
        (0..<3).map {
          ShardPlacement(
            shard: ShardID(UInt32(shard)), node: nodes[(shard + $0) % 1_000],
            role: $0 == 0 ? .leader : .follower)
        }
      }
      _ = try await plane.propose(
        .createTable(
          CreateTableRequest(name: "t\(first / 10_000)", database: .default), placements: placements
        ))
    }
    try await plane.markNode(nodes[7], live: false)
    try await plane.markNode(nodes[500], draining: true)
  }

  private func measureConsole(at port: Int) throws {
    let views = [
      "", "/nodes", "/node?name=node-500", "/databases", "/database?id=1", "/table?id=1/16384",
      "/shard?id=1/16384/shard-7", "/moving", "/changes", "/keys", "/keys?prefix=k/",
      "/keys?prefix=k/&after=k/5", "/key?key=k/0",
    ]
    for view in views {
      var length = 0
      let times = try (0..<7).map { _ in
        try ContinuousClock().measure {
          guard
            let answer = HTTPConnection(port: port)?.ask(
              HTTPConnection.request("GET", "/console\(view)")), answer.status == 200
          else {
            throw BenchmarkFailure("/console\(view) is not shown")
          }
          length = answer.text.utf8.count
        }
      }
      StandardOutput.print(
        """
        /console\(view): \(Int(times.sorted()[3] / .milliseconds(1))) ms (median), \
        \(Int(times[0] / .milliseconds(1))) ms (first), \(length / 1_000) kB
        """
      )
    }
  }
}
