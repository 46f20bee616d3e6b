import AionModel
import ClusterRig
import Foundation

/// The lone server of one side of `aionbench calls`, and what an operator does with it.
actor CallServer {
  enum Kind: Equatable {
    /// - Parameter programs: The folder of `aiond` and `aionctl`; nil for those of this build.
    case aiond(programs: String?)
    case etcd
  }

  /// Long enough for any call on the largest room.
  static let timeoutSeconds = 3_600

  /// The program and its version.
  nonisolated let title: String
  nonisolated let webPort: Int
  /// The port of our protocol.
  nonisolated let ownPort: Int
  nonisolated let control: ControlProgram
  private let kind: Kind
  private let folder: String
  private let process: LoneStore

  init(_ kind: Kind, in folder: String) throws {
    func path(_ name: String) -> String {
      guard case .aiond(let programs) = kind else { return name }
      return programs.map { "\($0)/\(name)" } ?? ProgramPath.find(name) ?? name
    }
    let name = kind == .etcd ? "etcd" : "aiond"
    let said = try ChildProcess.output(of: path(name), ["--version"])
    RigInterruption.onExit { try? FileManager.default.removeItem(atPath: folder) }
    let process = try LoneStore(isEtcd: kind == .etcd, running: path(name), in: folder)
    title = name + (said.firstMatch(of: /\d+\.\d+\.\d+/).map { " \($0.0)" } ?? "")
    webPort = process.webPort
    ownPort = process.otherPort
    switch kind {
    case .aiond:
      control = ControlProgram(
        path: path("aionctl"),
        options: [
          "-s", "127.0.0.1:\(ownPort)", "--only-flags", "--timeout", "\(Self.timeoutSeconds)",
        ])
      try control.run(Self.wideningTheRoom)
    case .etcd:
      control = ControlProgram(
        path: "etcdctl",
        options: [
          "--endpoints", "127.0.0.1:\(webPort)", "--command-timeout", "\(Self.timeoutSeconds)s",
        ])
    }
    self.kind = kind
    self.folder = folder
    self.process = process
  }

  private static let wideningTheRoom = ["metadata", "room", "\(Limits.largestMetadataRoom.bytes)"]

  /// etcd moves its log into its main file all the time.
  func compact() throws {
    if kind != .etcd { try control.run(["compact"]) }
  }

  /// Kills the server, and measures the time from its start until it has taken a write.
  func restart() throws -> OpeningCost {
    OpeningCost(seconds: try process.restart().seconds, bytes: try residentBytes())
  }

  func residentBytes() throws -> Int { try MemoryUse.resident(of: process.processIdentifier).bytes }

  func saveSnapshot() throws -> Duration {
    let file = folder + ".backup"
    let time = try ContinuousClock().measure { try control.run(["snapshot", "save", file]) }
    try FileManager.default.removeItem(atPath: file)
    return time
  }

  /// Starts again without data, and imports a file with all keys of the workload.
  ///
  /// - Returns: The time of the import; nil for etcd, which has none.
  func replaceKeys(by file: String, holding workload: CallWorkload) throws -> Duration? {
    guard kind != .etcd else { return nil }
    process.wipe()
    try process.restart()
    try control.run(Self.wideningTheRoom)
    let time = try ContinuousClock().measure { try control.run(["metadata", "import", file]) }
    let last = workload.count - 1
    let value = try control.run(["metadata", "get", CallRecord.prefix + workload.name(last)])
    guard value == (try workload.record(last).json()) else {
      throw BenchmarkFailure("\(title): the last key of the import is wrong")
    }
    // Otherwise the server would write its snapshot during the other side's import.
    process.wipe()
    return time
  }

  func close() { process.wipe() }
}

/// `aionctl` or `etcdctl`, with the options that name its server.
struct ControlProgram {
  let path: String
  let options: [String]

  @discardableResult
  func run(_ arguments: [String], input: Data = Data()) throws -> Data {
    try ChildProcess.bytes(from: path, arguments + options, input: input)
  }
}

/// A store in a server.
protocol ServedKeyStore: KeyStore {
  var server: CallServer { get }
}

extension ServedKeyStore {
  var title: String { server.title }

  func compact() async throws { try await server.compact() }
}
