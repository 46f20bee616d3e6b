import AionModel
import ClusterRig
import Foundation

/// One `aiond` or one `etcd` on loopback, with a client that writes to it over HTTP.
final class LoneStore {
  private let isEtcd: Bool
  private let folder: String
  private let ports: [Int]
  private var process: Process?
  private var writer: HTTPConnection?
  /// The index after the last write to `aiond`.
  private var next = LogIndex.zero

  init(isEtcd: Bool, in folder: String) throws {
    self.isEtcd = isEtcd
    self.folder = folder
    ports = try FreePorts.take(2)
    try restart()
  }

  deinit {
    stop()
    try? FileManager.default.removeItem(atPath: folder)
  }

  private func stop() {
    guard let process else { return }
    kill(process.processIdentifier, SIGKILL)
    process.waitUntilExit()
  }

  /// Kills the process, starts another one, and waits until that takes a write.
  func restart() throws {
    stop()
    let started = try launch()
    RigInterruption.kill(started)
    process = started
    while started.isRunning {
      writer = HTTPConnection(port: ports[0])
      if (try? put([("ready", "")])) != nil { return }
      Thread.sleep(forTimeInterval: 0.1)
    }
    throw BenchmarkFailure("\(isEtcd ? "etcd" : "aiond") has ended at its start")
  }

  private func launch() throws -> Process {
    let (web, other) = ("127.0.0.1:\(ports[0])", "127.0.0.1:\(ports[1])")
    guard isEtcd else {
      return try ChildProcess.start(
        ProgramPath.find("aiond") ?? "aiond",
        [
          "--data", folder, "--api", web, "--listen", other, "--http", "",
          "--connections", "32768", "--api-connections", "32768",
        ])
    }
    return try ChildProcess.start(
      "etcd",
      [
        "--data-dir", folder, "--max-txn-ops", "1000", "--log-level", "error",
        "--quota-backend-bytes", "\(8 << 30)",
        "--listen-client-urls", "http://\(web)", "--advertise-client-urls", "http://\(web)",
        "--listen-peer-urls", "http://\(other)",
      ])
  }

  func watcher(of prefix: String, by door: BareWatcher.Door) throws -> BareWatcher {
    try BareWatcher(of: prefix, by: door, at: ports[door == .aion ? 1 : 0], from: next)
  }

  /// Writes the pairs together.
  func put(_ pairs: [(key: String, value: String)]) throws {
    let list = pairs.map { key, value in
      isEtcd
        ? #"{"request_put":{"key":"\#(key.base64)","value":"\#(value.base64)"}}"#
        : #"{"kind":"putMetadata","key":"\#(key)","value":"\#(value)"}"#
    }.joined(separator: ",")
    let (path, name) = isEtcd ? ("/v3/kv/txn", "success") : ("/v1/batch", "commands")
    let answer = writer?.ask(
      HTTPConnection.request("POST", path, body: #"{"\#(name)":[\#(list)]}"#))
    guard let answer, answer.status == 200 else {
      throw BenchmarkFailure("a write has failed: \(answer?.text ?? "no answer")")
    }
    guard !isEtcd, let index = answer.text.firstMatch(of: /"index":"(\d+)"/) else { return }
    next = LogIndex(UInt64(index.1) ?? 0).next
  }

  /// The CPU time of the process so far, once it has come to rest.
  func settledTime() throws -> Duration {
    var last = Duration.zero
    while true {
      let used = try ProcessorTime.exact(of: process?.processIdentifier ?? 0)
      if used - last < .microseconds(200) { return used }
      last = used
      Thread.sleep(forTimeInterval: 0.01)
    }
  }
}
