import AionModel
import AionOutput
import AionPlane
import AionRPC
import ArgumentParser
import ClusterRig
import Foundation

/// Measures three `aiond` and three etcd alternately, on the same disk and with records of the same
/// size.
struct ClusterBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "cluster",
    abstract: "The Swift client with three aiond, beside three etcd on loopback.",
    discussion: """
      aiond gets its load from the shipped client, with a session for each connection. The load \
      generator of etcd is h2load, which is written in C and needs little CPU time. It sends gRPC \
      requests to the leader. Both run on the machine that they measure. "CPU µs" is the CPU time \
      of the service's three processes per request, without the clients. Needs etcd, etcdctl and \
      h2load (Debian: etcd-server, etcd-client, nghttp2-client); with --alone only aiond is \
      measured. tools/race compares the servers alone, and their failover.

      Without --put, the clients write and read a record of the catalog. The benchmark runs the \
      etcd that is on PATH.
      """)

  @Option(help: "Numbers of concurrent clients; each waits for its answer.")
  var clients: [Int] = [1, 64, 1_024]

  @Option(help: "Numbers of clients that share a connection, like the tasks of a process.")
  var sharing: [Int] = [1, 64]

  @Option(help: "Rounds; each measures every service once.")
  var rounds = 5

  @Option(help: "Seconds of one measurement.")
  var seconds = 2

  @Flag(help: "Measure aiond only.")
  var alone = false

  @Flag(help: "Use TLS for clients and between members, for both services.")
  var tls = false

  @Flag(
    help: "Put against put: both services store 256 bytes under one key. No reads.")
  var put = false

  @Flag(help: "With --put: aionctl changes and etcdctl watch follow the writes meanwhile.")
  var watcher = false

  @Option(help: "Measure this only.")
  var only: ServiceRequest?

  @Option(help: "Where to put the data directories; must be on the disk to measure.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench"

  @Flag(help: "Print one JSON object.")
  var json = false

  mutating func validate() throws {
    guard put ? only != .read : !watcher else {
      throw ValidationError("--put measures writes, and --watcher needs --put")
    }
    if put { only = .write }
    guard rounds > 0, seconds > 0 else { throw ValidationError("rounds and seconds: above 0") }
    for (name, numbers) in [("clients", clients), ("sharing", sharing)] {
      guard !numbers.isEmpty, numbers.allSatisfy({ (1...4_096).contains($0) }) else {
        throw ValidationError("\(name): 1 to 4096")
      }
    }
  }

  func run() async throws {
    let report = try await measure()
    StandardOutput.print(json ? try report.jsonText() : report.text)
  }

  private func measure() async throws -> ClusterReport {
    guard let program = ProgramPath.find("aiond") else {
      throw ValidationError("aiond is not built beside this program; use tools/aionbench")
    }
    let folder = directory + "/cluster-\(ProcessInfo.processInfo.processIdentifier)"
    let certificates = tls ? try DevelopmentCertificates(in: folder + "/aiond/certificates") : nil
    let rig = try ClusterRig(
      program: program, folder: folder + "/aiond", founders: 3, certificates: certificates)
    RigInterruption.close(rig)
    defer {
      rig.close()
      try? FileManager.default.removeItem(atPath: folder)
    }
    let record = BenchmarkRecord(isMetadata: put)
    try rig.startAll()
    _ = try await rig.leader()
    func watched(_ service: any MeasuredService, by command: [String]) -> any MeasuredService {
      guard watcher else { return service }
      return WatchedService(
        base: service, watcher: command, mark: record.name, file: folder + "/watched")
    }
    let follower = [ProgramPath.find("aionctl") ?? "aionctl", "changes", "--follow", "--json"]
    let aiond = [watched(AiondService(rig: rig, record: record), by: follower + rig.clientOptions)]
    if put { _ = try await rig.benchmarkClient(0).propose(.raiseFeatureLevel(to: .newest)) }
    var report = ClusterReport()
    if alone {
      report.samples = try await measure(aiond)
    } else {
      let etcd = try EtcdService(
        in: folder + "/etcd", record: record, tls: certificates?.replica("etcd"))
      defer { etcd.close() }
      report.samples = try await measure(
        aiond + [watched(etcd, by: ["etcdctl", "watch", record.name] + etcd.clientOptions)])
    }
    return report
  }

  private func measure(_ services: [any MeasuredService]) async throws -> [ServiceSamples] {
    var samples: [ServiceSamples] = []
    for request in ServiceRequest.allCases where only.map({ $0 == request }) ?? true {
      for numbers in layouts {
        var turns = services.map { ServiceSamples(request, by: numbers, service: $0.name) }
        for round in 1...rounds {
          say("\(request.rawValue)s by \(numbers), round \(round) of \(rounds)")
          for (place, service) in services.enumerated() {
            let before = try processorTime(of: service)
            let figures = try await service.run(request, by: numbers, for: seconds)
            turns[place].add(figures, processorTime: try processorTime(of: service) - before)
          }
        }
        samples += turns
      }
    }
    return samples
  }

  private func processorTime(of service: any MeasuredService) throws -> Double {
    try service.processes.reduce(0) { try $0 + ProcessorTime.used(by: $1) }
  }

  /// Every combination of a number of clients and a number of connections.
  private var layouts: [ClientNumbers] {
    clients.flatMap { count in
      sharing.map { ClientNumbers(count, perConnection: $0) }
        .reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
    }
  }

  private func say(_ line: String) { StandardError.print(line) }
}
