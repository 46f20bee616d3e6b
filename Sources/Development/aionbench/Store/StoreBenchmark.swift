import AionOutput
import ArgumentParser
import ClusterRig
import Foundation
import StoreRig
import Synchronization

struct StoreBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "store",
    abstract: "What the clients of the sharded store notice of hand-overs, restarts and failures.",
    discussion: """
      Three aiond and the nodes of tools/sharded-store on loopback, under the load of eight \
      clients. Then three etcd move their leader as often, under the same load. Needs etcd and \
      etcdctl.
      """)

  @Option(help: "The number of nodes.") var nodes = 12
  @Option(help: "The number of shards, each with three voters.") var shards = 2_000
  @Option(help: "The time to live of a node, in seconds.") var ttl = 2
  @Option(help: "The number of hand-overs.") var handOvers = 200
  @Option(help: "Measure only this, and without etcd.")
  var only: StoreTrial.Case?

  func validate() throws {
    guard (3...64).contains(nodes), (1...16_000).contains(shards), (1...60).contains(ttl),
      handOvers > 0
    else {
      throw ValidationError(
        "--nodes is 3 to 64, --shards 1 to 16,000, --ttl 1 to 60, and --hand-overs above 0")
    }
  }

  func run() async throws {
    guard let program = ProgramPath.find("aiond") else {
      throw ValidationError("aiond is not built beside this program; use tools/aionbench")
    }
    let folder = "\(FileManager.default.temporaryDirectory.path)/aionbench-store-\(getpid())"
    defer { try? FileManager.default.removeItem(atPath: folder) }
    try await measureStore(on: program, in: folder)
    guard only == nil else { return }
    StandardOutput.print("\(handOvers) of etcd's move-leader: \(try moveEtcd(in: folder).summary)")
  }

  private func measureStore(on program: String, in folder: String) async throws {
    let rig = try ClusterRig(
      program: program, folder: folder, founders: 3, settings: StoreCluster.settings, hasAPI: true)
    RigInterruption.close(rig)
    defer { rig.close() }
    let store = try await StoreCluster(
      rig, folder: folder, nodes: nodes, shards: shards, timeToLive: ttl)
    defer { store.close() }
    let trial = StoreTrial(store: store)
    if only == .idle { return try await trial.measure(.idle) }
    let outcome = try await trial.underLoad {
      guard let only else { return try await trial.measure(handOvers: handOvers) }
      try await trial.measure(only)
    }
    StandardOutput.print("\(outcome)")
  }

  /// One writer writes to the leader's JSON gateway without a pause, and repeats what is refused.
  /// Its longest write counts for each move.
  private func moveEtcd(in folder: String) throws -> [Duration] {
    let etcd = try EtcdService(in: folder, record: BenchmarkRecord(isMetadata: true), tls: nil)
    defer { etcd.close() }
    let members = try etcd.membersFromLeader()
    let shared = Mutex<(leader: Int?, longest: Duration)>((0, .zero))
    let ended = DispatchSemaphore(value: 0)
    Thread.detachNewThread {
      let connections = members.map { HTTPConnection(port: $0.port) }
      let put = HTTPConnection.request(
        "POST", "/v3/kv/put", body: #"{"key":"aw==","value":"dg=="}"#)
      var start = ContinuousClock.now
      while let leader = shared.withLock(\.leader) {
        guard connections[leader]?.ask(put)?.status == 200 else { continue }
        shared.withLock { $0.longest = max($0.longest, .now - exchange(&start, with: .now)) }
      }
      ended.signal()
    }
    // As the clients of `StoreTrial.underLoad`.
    for _ in 0..<8 {
      Thread.detachNewThread {
        let connections = members.map { HTTPConnection(port: $0.port) }
        while let leader = shared.withLock(\.leader) {
          let key = Data("row \(Int.random(in: 1...64))".utf8).base64EncodedString()
          let (path, value) = Bool.random() ? ("put", #","value":"dg==""#) : ("range", "")
          _ = connections[leader]?.ask(
            HTTPConnection.request("POST", "/v3/kv/\(path)", body: #"{"key":"\#(key)"\#(value)}"#))
          Thread.sleep(forTimeInterval: 0.005)
        }
        ended.signal()
      }
    }
    defer {
      shared.withLock { $0.leader = nil }
      for _ in 0...8 { ended.wait() }
    }
    return try (1...handOvers).map { move in
      let request = HTTPConnection.request(
        "POST", "/v3/maintenance/transfer-leadership",
        body: #"{"targetID":"\#(members[move % 3].id)"}"#)
      guard HTTPConnection(port: members[(move - 1) % 3].port)?.ask(request)?.status == 200 else {
        throw BenchmarkFailure("etcd did not move its leader")
      }
      shared.withLock { $0.leader = move % 3 }
      Thread.sleep(forTimeInterval: 0.05)
      return shared.withLock { exchange(&$0.longest, with: .zero) }
    }
  }
}

extension [Duration] {
  /// The median and the p99 of a writer's pauses.
  var summary: String {
    let pauses = sorted()
    return "a writer pauses for \(pauses[count / 2].inMilliseconds) (median), "
      + "\(pauses[(count - 1) * 99 / 100].inMilliseconds) (p99)"
  }
}
