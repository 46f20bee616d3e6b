package import AionRPC
package import ClusterRig
import Foundation
package import StoreService

/// The processes of the store, and what an operator does to them.
package final class StoreCluster {
  /// Nil if the nodes carry the control plane.
  let rig: ClusterRig?
  package let plane: RemoteControlPlane
  package let catalog: CachedControlPlane
  package let names: [NodeID]
  let timeToLive: Int
  /// Whether the nodes are another program, which does not split.
  package let isForeign: Bool
  package private(set) var table = TableKey(database: .default, relation: 0)
  /// Says what runs, and how to look at it.
  package private(set) var introduction = ""
  private var launcher: Launcher
  private var processes: [NodeID: Launcher.Running] = [:]

  /// Starts the processes of nodes.
  private struct Launcher {
    typealias Running = (process: Process, input: FileHandle)

    var program: String
    let folder: String
    let options: (NodeID) -> [String]

    func launch(_ node: NodeID) throws -> Running {
      let directory = "\(folder)/store-\(node)"
      try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
      let arguments = options(node) + ["--name", node.name, "--directory", directory]
      do {
        let (process, input) = try ProgramStart.run(program, arguments) { $0.pipeInput() }
        RigInterruption.kill(process)
        return (process, input.fileHandleForWriting)
      } catch {
        throw StoreFailure("\(program) cannot be started: \(error.localizedDescription)")
      }
    }
  }

  /// The settings that the members of its rig need.
  package static let settings = [
    "AIONDB_SHARDING_ENABLED": "true", "AIONDB_SHARDING_PLACEMENT_SPREAD_ATTRIBUTES": "zone",
  ]

  /// - Parameters:
  ///   - rig: Its members are started here. nil: the nodes carry the control plane.
  ///   - store: The `sharded-store` of an earlier release.
  ///   - nodeProgram: Runs as each node, on the HTTP interface; by default `sharded-store node`.
  package init(
    _ rig: ClusterRig?, nodeProgram: String? = nil, store: String? = nil, folder: String,
    nodes: Int, shards: Int,
    timeToLive: Int
  ) async throws {
    guard let program = nodeProgram ?? store ?? ProgramPath.find("sharded-store") else {
      throw StoreFailure("sharded-store is not built beside this program")
    }
    let isForeign = nodeProgram != nil
    try rig?.startAll()
    _ = try await rig?.leader()
    (self.rig, self.timeToLive, self.isForeign) = (rig, timeToLive, isForeign)
    let names = try (1...nodes).map { try NodeID("n\($0)") }
    let members =
      try rig?.addresses ?? FreePorts.take(nodes).map { Address(host: "127.0.0.1", port: $0) }
    let consoles = try rig.map { rig in try rig.numbers.map(rig.apiPort) } ?? FreePorts.take(1)
    let apis = consoles.flatMap { ["--api", "127.0.0.1:\($0)"] }
    let founders = zip(names, members).map { "\($0)=\($1)" }.joined(separator: ",")
    // A node keeps its port, so that it is found while the control plane is away. A port that the
    // system has chosen could go to some connection while the node restarts.
    let ports = Dictionary(uniqueKeysWithValues: zip(names, try FreePorts.take(nodes)))
    self.names = names
    launcher = Launcher(program: program, folder: folder) { node in
      let servers = rig?.addresses.flatMap { ["--server", "\($0)"] }
      let group = servers ?? ["--founders", founders] + (node == names[0] ? apis : [])
      let own = ["--ttl", "\(timeToLive)", "--listen", "127.0.0.1:\(ports[node] ?? 0)"]
      return (isForeign ? apis : ["node"] + group) + own
    }
    for name in names where rig == nil { processes[name] = try launcher.launch(name) }
    plane = RemoteControlPlane(rig?.client ?? .init(addresses: members, name: "store")).within(
      .seconds(60))
    catalog = try await CachedControlPlane.start(plane)
    try await wait("the group to reach its feature level") { $0.featureLevel >= 2 }
    for name in names { try start(name) }
    try await wait("the nodes to register") { $0.liveNodes().count == nodes }
    for (place, name) in names.enumerated() {
      try await plane.setAttributes(
        of: name, to: [.init(key: "zone", value: "zone-\(place % 3 + 1)")])
    }
    let database = try await plane.createDatabase(
      CreateDatabaseRequest(name: "store", owner: "aion"))
    table = try await catalog.createTable("rows", in: database.id, shards: shards)
    let options = rig?.clientOptions ?? ["--server", "\(members[0])"]
    introduction =
      (rig == nil ? "3 nodes that carry the control plane" : "3 aiond, \(nodes) nodes")
      + ", and the table store.rows with \(shards) shards. Look at it with\n"
      + "  aionctl \(options.joined(separator: " ")) shards list store.rows\n"
      + "or at http://127.0.0.1:\(consoles[0])/console"
  }

  package var shards: [ShardDescriptor] { Array(catalog.snapshot().shards()) }

  package func client() async throws -> StoreClient {
    try await StoreClient(of: table, routedBy: ShardRouter(catalog))
  }

  func isRunning(_ node: NodeID) -> Bool { processes[node]?.process.isRunning == true }

  /// Starts a node that does not run.
  func start(_ node: NodeID) throws {
    guard !isRunning(node) else { return }
    processes[node] = try launcher.launch(node)
  }

  func signal(_ node: NodeID, _ number: Int32) {
    guard let process = processes[node]?.process, process.isRunning else { return }
    Foundation.kill(process.processIdentifier, number)
  }

  /// SIGKILL.
  package func kill(_ node: NodeID, wiping: Bool = false) async throws {
    signal(node, SIGKILL)
    try await untilEnded(node)
    if wiping { try FileManager.default.removeItem(atPath: "\(launcher.folder)/store-\(node)") }
  }

  /// Deletes the rows of a node that does not run, and leaves it its disk's number and inventory.
  func deleteCopies(of node: NodeID) throws {
    let directory = "\(launcher.folder)/store-\(node)"
    for name in try FileManager.default.contentsOfDirectory(atPath: directory)
    where name == "journal" || name.hasSuffix(".copy") {
      try FileManager.default.removeItem(atPath: "\(directory)/\(name)")
    }
  }

  /// The nodes run this program from their next start on.
  package func upgrade(to program: String) { launcher.program = program }

  /// Waits until every shard has a leader, and all its replicas vote.
  package func waitUntilWhole() async throws {
    try await catalog.synchronize()
    try await wait("all shards to be whole") { state in
      !state.awaitsConfirmation && state.table(table) != nil
        && state.shards().allSatisfy {
          state.hostedShard($0.key).map {
            !$0.record.isBusy && $0.lostVoters.isEmpty && $0.suspects.isEmpty
              && state.isGranteeRunning($0)
          } == true
        }
    }
  }

  /// Writes a line to the node's standard input, such as "cut".
  package func tell(_ node: NodeID, _ line: String) {
    try? processes[node]?.input.write(contentsOf: Data("\(line)\n".utf8))
  }

  package func processID(of node: NodeID) -> Int32? { processes[node]?.process.processIdentifier }

  func runningProcesses() throws -> [(name: String, process: Int32, directory: String)] {
    let members = try (rig?.numbers ?? []).compactMap { number -> (String, Int32, String)? in
      guard let rig, let process = try rig.processIdentifier(of: number) else { return nil }
      return ("member \(number)", process, try rig.directory(of: number))
    }
    var all: [(name: String, process: Int32, directory: String)] = members
    for node in names {
      guard let process = processID(of: node) else { continue }
      all.append(("node \(node)", process, "\(launcher.folder)/store-\(node)"))
    }
    return all
  }

  func stop(_ node: NodeID) async throws {
    try await retry { try await plane.reserveStop(of: [node]) }
    try processes[node]?.input.close()
    try await untilEnded(node)
  }

  /// Restarts a node so that no client notices; starts one that does not run.
  package func restart(_ node: NodeID) async throws {
    let before = catalog.snapshot().node(node)?.registration
    if isRunning(node) { try await stop(node) }
    try start(node)
    try await wait("\(node) to register") { $0.node(node)?.registration != before }
  }

  package func drain(_ node: NodeID) async throws {
    _ = try await plane.propose(.setNodeDraining(node, to: true))
    try await wait("\(node) to be empty") { $0.placementCount(on: node) == 0 }
  }

  /// Repeats a step for a minute at most, while the shards are not ready for it.
  func retry(_ step: () async throws -> Void) async throws {
    let end = ContinuousClock.now + .seconds(60)
    while true {
      do { return try await step() } catch Refusals.cannotStop where .now < end {
      } catch Refusals.shardBusy where .now < end {
      } catch Refusals.changeIncomplete where .now < end {}
      try await Task.sleep(for: .milliseconds(100))
    }
  }

  func wait(_ subject: String, until holds: (ClusterSnapshot) -> Bool) async throws {
    let end = ContinuousClock.now + .seconds(120)
    while case let state = catalog.snapshot(), !holds(state) {
      guard .now < end else { throw StoreFailure("waited two minutes for \(subject)") }
      try? await catalog.waitFor(state.applied.next, within: .seconds(1))
    }
  }

  private func untilEnded(_ node: NodeID) async throws {
    while isRunning(node) { try await Task.sleep(for: .milliseconds(5)) }
  }

  /// What `aionctl shards why` says of the first shards, those that are changing before the others.
  package func diagnosis() async -> [String] {
    let plane = plane.within(.seconds(5))
    let state = (try? await plane.snapshot()) ?? catalog.snapshot()
    var lines = names.map {
      "node \($0): \(isRunning($0) ? "runs" : "has ended"), \(state.isLive($0) ? "live" : "down")"
    }
    lines.append(
      "the clients route by entry \(catalog.applied); their last contact with the group was "
        + "\(catalog.staleness.inMilliseconds) ago")
    let changing = state.shardChanges().map(\.key)
    for key in (changing + state.shards().prefix(10).map(\.key).filter { !changing.contains($0) })
      .prefix(10)
    {
      let placements = (state.shard(key)?.placements ?? []).map { "\($0.node):\($0.role)" }
      lines.append("shards why \(key) (\(placements.joined(separator: " "))):")
      do {
        lines += try await plane.askLeader(ForecastRequest.shard(key)).notes.map { "  \($0)" }
      } catch {
        return lines + ["  \(error)"]
      }
    }
    return lines
  }

  package func close() { for node in names { signal(node, SIGKILL) } }
}
