import AionModel
import AionRPC
import AionWire
import ClusterRig
import Foundation

/// Three `etcd` on loopback. `h2load`, a load generator in C, sends the requests over gRPC: one at
/// a time for each client, over the connections that the clients share.
///
/// A gRPC call is an HTTP/2 POST of one framed message, so a fixed request needs no gRPC library.
/// `h2load` does not decode the answers. So the store's revision is read afterwards: it must have
/// grown by the number of answered writes.
final class EtcdService: MeasuredService {
  let name = "etcd"
  private let folder: String
  private let record: BenchmarkRecord
  private let members: [Process]
  private let endpoints: [String]
  private let tls: TLSFiles?

  /// Whether `PATH` has both programs.
  static var isInstalled: Bool {
    (try? ChildProcess.output(of: "etcd", ["--version"])) != nil
      && (try? ChildProcess.output(of: "etcdctl", ["version"])) != nil
  }

  /// Starts the processes, and waits until they answer.
  ///
  /// - Parameter tls: The certificate of all members. `h2load` cannot show one, so only members do.
  init(in folder: String, record: BenchmarkRecord, tls: TLSFiles?) throws {
    self.tls = tls
    self.folder = folder
    self.record = record
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    let ports = try FreePorts.take(9)
    let scheme = tls == nil ? "http" : "https"
    endpoints = ports.prefix(3).map { "\(scheme)://127.0.0.1:\($0)" }
    let peers = ports.suffix(3).map { "\(scheme)://127.0.0.1:\($0)" }
    let group = peers.enumerated().map { "n\($0.offset)=\($0.element)" }.joined(separator: ",")
    var started: [Process] = []
    for (number, (endpoint, peer)) in zip(endpoints, peers).enumerated() {
      // With TLS, etcd serves gRPC more slowly on a port that also has HTTP. A release
      // without this setting ignores the variable.
      let httpPort = ["ETCD_LISTEN_CLIENT_HTTP_URLS": "https://127.0.0.1:\(ports[3 + number])"]
      started.append(
        try ChildProcess.start(
          "etcd",
          [
            "--name", "n\(number)", "--data-dir", "\(folder)/n\(number)",
            "--listen-client-urls", endpoint, "--advertise-client-urls", endpoint,
            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
            "--initial-cluster", group, "--log-level", "error",
          ] + Self.options(for: tls), variables: tls == nil ? [:] : httpPort))
    }
    members = started
    try write(EtcdMessages.put(record), to: "put")
    try write(EtcdMessages.range(record), to: "range")
    for _ in 0..<100 {
      if (try? etcdctl(["put", record.name, "first"])) != nil { return }
      Thread.sleep(forTimeInterval: 0.1)
    }
    throw BenchmarkFailure("etcd does not serve; see whether its ports are free")
  }

  private static func options(for tls: TLSFiles?) -> [String] {
    guard let tls, let identity = tls.identity else { return [] }
    return [
      "--cert-file", identity.certificate, "--key-file", identity.key,
      "--peer-cert-file", identity.certificate, "--peer-key-file", identity.key,
      "--peer-trusted-ca-file", tls.authority, "--peer-client-cert-auth",
    ]
  }

  var processes: [Int32] { members.map(\.processIdentifier) }

  func close() {
    for member in members { member.terminate() }
    for member in members { member.waitUntilExit() }
  }

  func run(
    _ request: ServiceRequest, by clients: ClientNumbers, for seconds: Int
  ) async throws -> ServiceFigures {
    let leader = try leaderEndpoint()
    let before = try revision()
    let log = "\(folder)/requests"
    try? FileManager.default.removeItem(atPath: log)
    let method = request == .write ? "Put" : "Range"
    // Connecting is no part of the measurement, as for the other service.
    let warmUp = 1 + (tls == nil ? 0 : clients.connections / 500)
    let said = try ChildProcess.output(
      of: "h2load",
      [
        "-p", "h2c", "-D", "\(warmUp + seconds)", "-c", "\(clients.connections)",
        "-m", "\(clients.tasks / clients.connections)", "--log-file", log,
        "-d", "\(folder)/\(request == .write ? "put" : "range")",
        "-H", "content-type: application/grpc", "-H", "te: trailers",
        "\(leader)/etcdserverpb.KV/\(method)",
      ])
    let answers = try Self.answers(in: log)
    let grown = try revision() - before
    // The writes that were in flight at the end are in the store, but not in the log of `h2load`.
    guard let end = answers.map(\.end).max(),
      request == .read ? grown == 0 : (answers.count...answers.count + clients.tasks) ~= grown
    else {
      throw BenchmarkFailure(
        "etcd answered \(answers.count) requests, and its revision grew by \(grown):\n\(said)")
    }
    let latencies = answers.filter { $0.end > end - seconds * 1_000_000 }.map(\.latency)
    var figures = ServiceFigures(latencies: latencies, in: Double(seconds))
    figures.answered = answers.count
    return figures
  }

  /// Reads lines with the start, the status and the microseconds of a request.
  private static func answers(in log: String) throws -> [(end: Int, latency: UInt32)] {
    let text = try String(contentsOfFile: log, encoding: .utf8)
    return try text.split(separator: "\n").map { line in
      let fields = line.split(separator: "\t")
      guard fields.count == 3, fields[1] == "200", let start = Int(fields[0]),
        let time = UInt32(fields[2])
      else {
        throw BenchmarkFailure("etcd refused a request, or h2load logs otherwise: \(line)")
      }
      return (start + Int(time), time)
    }
  }
}

// MARK: - Asking with etcdctl

extension EtcdService {
  private struct Answer: Decodable {
    struct Header: Decodable { let revision: Int }
    let header: Header
  }

  private struct Member: Decodable {
    struct Status: Decodable {
      struct Header: Decodable {
        let id: UInt64

        private enum CodingKeys: String, CodingKey { case id = "member_id" }
      }

      let header: Header
      let leader: UInt64
    }

    let endpoint: String
    let status: Status

    var isLeader: Bool { status.leader == status.header.id }

    private enum CodingKeys: String, CodingKey {
      case endpoint = "Endpoint"
      case status = "Status"
    }
  }

  private func revision() throws -> Int {
    let text = try etcdctl(["get", record.name, "-w", "json"])
    return try JSONDecoder().decode(Answer.self, from: Data(text.utf8)).header.revision
  }

  private func statuses() throws -> [Member] {
    let text = try etcdctl(["endpoint", "status", "-w", "json"])
    let all = try JSONDecoder().decode([Member].self, from: Data(text.utf8))
    guard all.contains(where: \.isLeader) else { throw BenchmarkFailure("etcd has no leader") }
    return all.filter(\.isLeader) + all.filter { !$0.isLeader }
  }

  /// The leader's endpoint. Requests that are sent there need not be forwarded.
  func leaderEndpoint() throws -> String { try statuses()[0].endpoint }

  /// The members, the leader first.
  func membersFromLeader() throws -> [(id: UInt64, port: Int)] {
    try statuses().map { ($0.status.header.id, URL(string: $0.endpoint)?.port ?? 0) }
  }

  var clientOptions: [String] {
    ["--endpoints", endpoints.joined(separator: ",")]
      + (tls.map { ["--cacert", $0.authority] } ?? [])
  }

  @discardableResult
  private func etcdctl(_ arguments: [String]) throws -> String {
    try ChildProcess.output(of: "etcdctl", clientOptions + arguments)
  }
}

extension EtcdService {
  private func write(_ bytes: [UInt8], to name: String) throws {
    try Data(bytes).write(to: URL(fileURLWithPath: "\(folder)/\(name)"))
  }
}

/// Requests of etcd's API, framed for gRPC (etcd's rpc.proto; gRPC over HTTP/2).
enum EtcdMessages {
  /// PutRequest: key = 1, value = 2.
  static func put(_ record: BenchmarkRecord) -> [UInt8] {
    framed(field(1, Array(record.name.utf8)) + field(2, record.bytes))
  }

  /// RangeRequest: key = 1; linearizable unless it says otherwise.
  static func range(_ record: BenchmarkRecord) -> [UInt8] {
    framed(field(1, Array(record.name.utf8)))
  }

  private static func field(_ number: UInt32, _ bytes: [UInt8]) -> [UInt8] {
    var writer = WireWriter()
    writer.bytes(number, bytes)
    return writer.take()
  }

  /// Not compressed; the length in four bytes, the highest first.
  static func framed(_ message: [UInt8]) -> [UInt8] {
    [UInt8](bigEndian: UInt64(message.count)).suffix(5) + message
  }
}

/// Why there are no figures.
struct BenchmarkFailure: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}
