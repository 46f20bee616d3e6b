import AionModel
import ClusterRig
import Foundation

/// One `aiond` or one `etcd` on loopback, with a client that writes to it over HTTP.
final class LoneStore {
  /// The port of HTTP. etcd also serves gRPC there.
  let webPort: Int
  /// The port of our protocol, or that of etcd's peers.
  let otherPort: Int
  private let isEtcd: Bool
  private let program: String
  private let folder: String
  private var process: Process?
  private var writer: HTTPConnection?
  /// The index after the last write to `aiond`.
  private var next = LogIndex.zero

  var processIdentifier: Int32 { process?.processIdentifier ?? 0 }

  /// - Parameter program: By default the `etcd` on `PATH`, or the `aiond` beside this program.
  init(isEtcd: Bool, running program: String? = nil, in folder: String) throws {
    self.isEtcd = isEtcd
    self.program = program ?? (isEtcd ? "etcd" : ProgramPath.find("aiond") ?? "aiond")
    self.folder = folder
    let ports = try FreePorts.take(2)
    webPort = ports[0]
    otherPort = ports[1]
    try restart()
  }

  deinit { wipe() }

  /// Kills the process, and removes its data.
  func wipe() {
    stop()
    try? FileManager.default.removeItem(atPath: folder)
  }

  private func stop() {
    guard let process else { return }
    kill(process.processIdentifier, SIGKILL)
    process.waitUntilExit()
    self.process = nil
  }

  /// Kills the process, starts another one, and waits until that takes a write.
  ///
  /// - Returns: The time from the start to the end of that write.
  @discardableResult
  func restart() throws -> Duration {
    stop()
    let start = ContinuousClock.now
    let started = try launch()
    RigInterruption.kill(started)
    process = started
    while started.isRunning {
      writer = HTTPConnection(port: webPort)
      if (try? put([("ready", "")])) != nil { return .now - start }
      Thread.sleep(forTimeInterval: 0.002)
    }
    throw BenchmarkFailure("\(program) has ended at its start")
  }

  private func launch() throws -> Process {
    let (web, other) = ("127.0.0.1:\(webPort)", "127.0.0.1:\(otherPort)")
    guard isEtcd else {
      return try ChildProcess.start(
        program,
        [
          "--data", folder, "--api", web, "--listen", other, "--http", "",
          "--connections", "32768", "--api-connections", "32768",
        ])
    }
    return try ChildProcess.start(
      program,
      [
        "--data-dir", folder, "--max-txn-ops", "1000", "--log-level", "error",
        // The largest room of `aiond` can take thrice its size in etcd's pages.
        "--quota-backend-bytes", "\(16 << 30)",
        "--max-request-bytes", "\(Limits.commandBatchLength.bytes)",
        "--listen-client-urls", "http://\(web)", "--advertise-client-urls", "http://\(web)",
        "--listen-peer-urls", "http://\(other)",
      ])
  }

  func watcher(of prefix: String, by door: BareWatcher.Door) throws -> BareWatcher {
    try BareWatcher(of: prefix, by: door, at: door == .aion ? otherPort : webPort, from: next)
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
      let used = try ProcessorTime.exact(of: processIdentifier)
      if used - last < .microseconds(200) { return used }
      last = used
      Thread.sleep(forTimeInterval: 0.01)
    }
  }
}
