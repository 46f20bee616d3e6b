import AionRPC
import Foundation
import Synchronization

/// One process of a group, its folder and its ports.
final class RigNode: Sendable {
  /// Its loopback ports.
  struct Ports {
    /// Where it listens.
    var own: Int
    var pages: Int
    /// The port for other members: its proxy's, or its own.
    var advertised: Int
    /// Of the HTTP interface; nil if that is off.
    var api: Int?
  }

  let number: Int
  let ports: Ports
  let folder: String
  private let settings: [String: String]
  private let tls: TLSFiles?
  /// nil: no faults of disk and clock can be injected.
  let system: HostileSystem?
  private let process = Mutex<Process?>(nil)

  let name: String
  /// The address that it advertises.
  var address: Address { Address(host: "127.0.0.1", port: ports.advertised) }
  var data: String { folder + "/data" }
  private var logPath: String { folder + "/log" }

  init(
    number: Int, name: String, ports: Ports, folder: String,
    settings: [String: String], tls: TLSFiles?, isSystemHostile: Bool
  ) throws(RigFailure) {
    self.number = number
    self.name = name
    self.ports = ports
    self.folder = folder
    self.settings = settings
    self.tls = tls
    do {
      try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    } catch {
      throw .system("cannot make \(folder): \(error)")
    }
    system = isSystemHostile ? try HostileSystem(in: folder, for: "data") : nil
  }

  private var tlsArguments: [String] {
    guard let tls, let identity = tls.identity else { return [] }
    return [
      "--tls-certificate", identity.certificate, "--tls-key", identity.key, "--tls-authority",
      tls.authority,
    ]
  }

  /// - Parameters:
  ///   - program: The path of `aiond`.
  ///   - arguments: In addition to those for folder, ports and certificates.
  func start(_ program: String, _ arguments: [String], subcommand: [String] = []) throws {
    if !FileManager.default.fileExists(atPath: logPath) {
      _ = FileManager.default.createFile(atPath: logPath, contents: nil)
    }
    let log = try FileHandle(forWritingTo: URL(fileURLWithPath: logPath))
    try log.seekToEnd()
    let own = [
      "--data", data, "--name", name, "--listen", "127.0.0.1:\(ports.own)", "--http",
      "127.0.0.1:\(ports.pages)",
    ]
    let words =
      subcommand + own + (ports.advertised == ports.own ? [] : ["--advertise", "\(address)"])
      + tlsArguments + (ports.api.map { ["--api", "127.0.0.1:\($0)"] } ?? []) + arguments
    let environment = settings.merging(system?.environment ?? [:]) { $1 }
    let (child, _) = try ProgramStart.run(program, words, environment: environment) { child in
      child.standardError = log
      child.standardOutput = log
      child.standardInput = FileHandle.nullDevice
    }
    process.withLock { $0 = child }
  }

  /// nil when it does not run.
  var processIdentifier: Int32? {
    process.withLock { child in
      child.flatMap { $0.isRunning ? $0.processIdentifier : nil }
    }
  }

  var isRunning: Bool { process.withLock { $0?.isRunning ?? false } }

  func send(_ signal: Int32) {
    process.withLock { child in
      if let child, child.isRunning { kill(child.processIdentifier, signal) }
    }
  }

  /// Sends SIGSTOP and waits until the process has stopped: its threads run until the signal
  /// arrives.
  func pause() {
    let identifier = process.withLock { child -> Int32? in
      guard let child, child.isRunning else { return nil }
      kill(child.processIdentifier, SIGSTOP)
      return child.processIdentifier
    }
    guard let identifier else { return }
    var information = siginfo_t()
    while waitid(P_PID, id_t(identifier), &information, WSTOPPED | WNOWAIT) == -1, errno == EINTR {}
  }

  /// Waits until the process has ended.
  ///
  /// - Returns: Its exit status; nil when it was never started.
  @discardableResult
  func wait() -> Int32? {
    let child = process.withLock { $0 }
    guard let child else { return nil }
    // `waitUntilExit` alone keeps a processor busy on some threads.
    var information = siginfo_t()
    while child.isRunning,
      waitid(P_PID, id_t(child.processIdentifier), &information, WEXITED | WNOWAIT) == -1,
      errno == EINTR
    {}
    child.waitUntilExit()
    return child.terminationStatus
  }

  /// The newest lines of its log.
  func log(lines: Int = 20) -> String {
    let text = (try? String(contentsOfFile: logPath, encoding: .utf8)) ?? ""
    return text.split(separator: "\n").suffix(lines).joined(separator: "\n")
  }
}
