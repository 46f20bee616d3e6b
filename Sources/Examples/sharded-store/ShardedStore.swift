import AionOutput
import AionRPC
import AionServer
import AionText
import ArgumentParser
import ClusterRig
import Foundation
import StoreRig
import StoreService
import Synchronization

/// A small database whose shards are led by grants (Docs/Building/ShardedStore.md).
@main
struct ShardedStore: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "sharded-store",
    abstract: "Run a sharded key-value store on three aiond, and try to make it lose a write.",
    discussion: """
      Every member and node is a process on loopback; their files are removed at the end. Without \
      an option it reads commands from standard input:

      \(StoreConsole.help)

      Exits with 1 if a write is lost, a read is stale, or a step fails. It then says what each \
      shard waits for, and keeps the files.
      """,
    subcommands: [RunCommand.self, NodeCommand.self, CheckCommand.self],
    defaultSubcommand: RunCommand.self)

  static func main() async {
    StandardStreams.prepare()
    await main(nil)
  }
}

struct RunCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "run", abstract: "Start the store (the default).")

  /// All nodes share one disk, so the demo must not depend on how full that is.
  private static let marks = Dictionary(
    uniqueKeysWithValues: ["FILL", "SHED", "REPAIR"].map { ("AIONDB_SHARDING_\($0)_MARK", "100") })

  @Option(help: "The number of nodes. (default: 4)") var nodes: Int?
  @Flag(help: "Run three nodes that carry the control plane themselves, and no aiond.")
  var embedded = false
  @Option(help: "Run this program as each node, on the HTTP interface: Docs/Examples/node.py.")
  var nodeProgram: String?
  @Option(help: "The number of shards, each with three voters.") var shards = 8
  @Option(help: "The time to live of a node, in seconds.") var ttl = 2
  @Flag(help: "Move, split, kill, wipe, restart and drain under load, and count the writes.")
  var demo = false
  @Option(help: "Inject this many kills, pauses and partitions under load.") var faults: Int?
  @Option(help: "Inject faults for this many minutes, and fail if memory or files keep growing.")
  var soak: Int?
  @Option(help: "The seed that chooses the faults.") var seed: UInt64 = 1

  func validate() throws {
    guard (3...64).contains(nodes ?? 4), (1...16_000).contains(shards), (1...60).contains(ttl)
    else {
      throw ValidationError("--nodes is 3 to 64, --shards 1 to 16,000, and --ttl 1 to 60")
    }
    guard !embedded || nodes == nil && nodeProgram == nil else {
      throw ValidationError("--embedded goes with neither --nodes nor --node-program")
    }
    guard !demo || faults == nil, faults ?? 1 > 0 else {
      throw ValidationError("give --demo, or --faults with a number above 0")
    }
    guard soak == nil || !demo && faults == nil, (1...100_000).contains(soak ?? 1) else {
      throw ValidationError("--soak is 1 to 100,000 minutes, without --demo and --faults")
    }
  }

  func run() async throws {
    guard let aiond = ProgramPath.find("aiond") else {
      throw ValidationError("aiond is not built beside this program; use tools/sharded-store")
    }
    let process = ProcessInfo.processInfo.processIdentifier
    let folder = "\(FileManager.default.temporaryDirectory.path)/aion-sharded-store-\(process)"
    let settings = StoreCluster.settings.merging(Self.marks) { $1 }
      .merging(soak == nil ? [:] : StoreTrial.soakSettings) { $1 }
    let rig =
      try embedded
      ? nil
      : ClusterRig(
        program: aiond, folder: folder, founders: 3,
        settings: settings, hasAPI: true, prefix: "m")
    let hasFailed = Atomic(false)
    RigInterruption.onExit {
      rig?.close(keepingFiles: true)
      if !hasFailed.load(ordering: .relaxed) { try? FileManager.default.removeItem(atPath: folder) }
    }
    defer { rig?.close(keepingFiles: true) }
    do { try await run(on: rig, in: folder) } catch {
      hasFailed.store(true, ordering: .relaxed)
      StandardError.print("sharded-store: the data and the logs are kept in \(folder)")
      throw error
    }
  }

  private func run(on rig: ClusterRig?, in folder: String) async throws {
    let store = try await StoreCluster(
      rig, nodeProgram: nodeProgram, folder: folder, nodes: embedded ? 3 : nodes ?? 4,
      shards: shards, timeToLive: ttl)
    defer { store.close() }
    StandardOutput.print(store.introduction)
    guard demo || faults != nil || soak != nil else {
      return await StoreConsole(store: store).run()
    }
    if let note = Build.timingNote { StandardOutput.print("The steps are \(note).") }
    let trial = StoreTrial(store: store)
    do {
      let outcome = try await trial.underLoad {
        if demo { try await trial.demonstrate() }
        if let faults { try await trial.inject(faults, seed: seed) }
        if let soak { try await trial.soak(for: .seconds(soak * 60), seed: seed) }
      }
      StandardOutput.print("\(outcome)")
    } catch {
      for line in await store.diagnosis() { StandardError.print(line) }
      throw error
    }
  }
}

struct NodeCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "node", abstract: "Run one node until standard input ends.",
    discussion: """
      The lines cut and join begin and end a partition from the other nodes. The lines hang, hang \
      SHARD-NUMBER, fail and slow MILLISECONDS make its engine sick, until the line heal.
      """)

  @Option(help: "The node's name.") var name: String
  @Option(help: "An existing directory for its data.") var directory: String
  @Option(help: "host:port to listen at.") var listen = "127.0.0.1:0"
  @Option(help: "host:port of a member of the control plane; may be repeated.") var server:
    [String] = []
  @Option(help: "Instead of --server, carry a member of this group: n1=host:port,n2=host:port,…")
  var founders: String?
  @Option(help: "host:port at which that member serves the console.") var api: String?
  @Option(help: "Its time to live, in seconds.") var ttl = 10
  @Option(help: "The CA of the members' certificates. It turns TLS on.") var authority: String?
  @Option(help: "The node's certificate, from aionctl certs node.") var certificate: String?
  @Option(help: "The key of that certificate.") var key: String?
  @Option(help: "A file with a token, in place of a certificate.") var tokenFile: String?

  func validate() throws {
    guard (certificate == nil) == (key == nil), certificate == nil || authority != nil else {
      throw ValidationError("--certificate and --key go together, and need --authority")
    }
    guard founders == nil || authority == nil && tokenFile == nil else {
      throw ValidationError("--authority and --token-file go with --server")
    }
  }

  func run() async throws {
    let addresses = server.compactMap { Address($0) }
    guard addresses.count == server.count, Address(listen) != nil,
      server.isEmpty != (founders == nil)
    else {
      throw ValidationError("give --server or --founders; --server and --listen take host:port")
    }
    guard let founders else {
      var remote = RemoteConfiguration(addresses: addresses, name: name)
      // `tools/chaos` can replace all members within the default of 30 s.
      remote.discoveryInterval = .seconds(ttl) / 2
      remote.token = try tokenFile.map { try TextFile.tokenLine(of: $0).words(atMost: 1)[0] }
      if let authority, let certificate, let key {
        remote.security = .tls(TLSFiles(certificate: certificate, key: key, authority: authority))
      } else if let authority {
        remote.security = .tls(TLSFiles(identity: nil, authority: authority))
      }
      return try await serve(on: RemoteControlPlane(remote))
    }
    var member = try ServerConfiguration(
      directory: "\(directory)-member", name: try NodeID(name), founders: founders)
    member.sharding.isEnabled = true
    member.sharding.spreadAttributes = ["zone"]
    member.api = api.flatMap { Address($0) }
    try await withMemberServer(member, logger: .lines(.text, from: .error, as: name)) {
      try await serve(on: $0.client)
    }
  }

  private func serve(on plane: RemoteControlPlane) async throws {
    var settings = ShardHost.Configuration(
      node: try NodeID(name), address: listen, directory: directory)
    settings.timeToLive = .seconds(ttl)
    // A write past a limit on file sizes then fails as on a full disk.
    signal(SIGXFSZ, SIG_IGN)
    let node = try await StoreServer.start(settings, on: plane.within(.seconds(60)))
    Task {
      guard let end = await node.host.untilEnded() else { return }
      Self.exit(withError: StoreFailure("node \(name) has ended: \(end)"))
    }
    for await line in inputLines() {
      let words = line.split(separator: " ")
      let number = words.dropFirst().first.flatMap { UInt32($0) }
      switch words.first {
      case "hang": node.hang(only: number.map { ShardID($0) })
      case "fail": node.fail()
      case "slow": node.slowDown(by: .milliseconds(number ?? 1_000))
      case "heal": node.heal()
      default: node.setCutOff(line == "cut")
      }
    }
    await node.host.stop()
    // Requests that are on their way get a refusal, and not a broken connection.
    try? await Task.sleep(for: .milliseconds(100))
  }
}

/// The lines of standard input, read on a thread of their own.
func inputLines() -> AsyncStream<String> {
  AsyncStream { lines in
    Thread.detachNewThread {
      while let line = readLine() { lines.yield(line) }
      lines.finish()
    }
  }
}
