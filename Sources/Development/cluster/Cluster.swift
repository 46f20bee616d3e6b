import AionOutput
import ArgumentParser
import ClusterRig
import Foundation

/// Runs a group of processes on this machine, for people and for scripts.
@main
struct Cluster: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "cluster",
    abstract: "Runs a group of aiond on loopback, and kills and restarts them on command.",
    discussion: """
      Commands are read from standard input, one on each line: status, kill N, stop N, restart N, \
      pause N, resume N, add, remove N, wait, log N, connect, quit. connect prints the aionctl \
      command that reaches the group. A terminal shows the members' status, updated each second. \
      With --hostile also: cut N both|out|in cuts a member off from the others, and heal ends \
      that; disk N sound|full|stalled|failing; clock N SECONDS sets a wall clock ahead. \
      From a pipe, a command that fails ends the program with 1. At its end the program kills \
      the processes that it has started, and removes their files.
      """)

  @Option(help: "Processes that found the group.")
  var nodes = 3

  @Option(help: "Milliseconds between heartbeats.")
  var heartbeat = 100

  @Option(help: "The folder of the members' files (default: a new temporary folder).")
  var directory: String?

  @Flag(help: "Allow faults of network, disk and clock, by a proxy and a library for each member.")
  var hostile = false

  @Flag(help: "Use TLS for all connections, with certificates that aionctl makes for this group.")
  var tls = false

  static func main() async {
    StandardStreams.prepare()
    await main(nil)
  }

  func validate() throws {
    guard (1...7).contains(nodes) else { throw ValidationError("--nodes: 1 to 7") }
    guard heartbeat >= 5 else { throw ValidationError("--heartbeat: at least 5") }
  }

  func run() async throws {
    guard let program = ProgramPath.find("aiond") else {
      throw ValidationError("aiond is not built beside this program; use tools/cluster")
    }
    let parent = directory ?? FileManager.default.temporaryDirectory.path
    let folder = "\(parent)/aion-cluster-\(ProcessInfo.processInfo.processIdentifier)"
    do {
      let rig = try ClusterRig(
        program: program, folder: folder, founders: nodes, heartbeat: .milliseconds(heartbeat),
        settings: [
          "AIONDB_SHARDING_ENABLED": "true", "AIONDB_SHARDING_PLACEMENT_SPREAD_ATTRIBUTES": "zone",
        ],
        certificates: tls ? try DevelopmentCertificates(in: "\(folder)/certs") : nil,
        hostility: hostile ? [.network, .system] : [], hasAPI: true)
      RigInterruption.close(rig)
      defer { rig.close() }
      try rig.startAll()
      _ = try await rig.leader()
      if let console = rig.console { StandardError.print("the console is at \(console)") }
      try await ClusterConsole(rig: rig).run()
    } catch let failure as RigFailure {
      StandardError.print("cluster: \(failure)")
      throw ExitCode.failure
    }
  }
}
