import AionCatalog
import AionLeadership
import AionModel
import AionOutput
import AionPlacement
import ArgumentParser

struct HostsBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "hosts",
    abstract: "Time the leader's work for hosts without data, at two numbers of shards.",
    discussion: "In one process, without a network: a request at rest, and the change of one shard."
  )

  @Option(help: "The number of hosts.") var hosts = 1_000
  @Option(help: "The larger number of shards; the smaller is a hundredth.") var shards = 1_000_000

  func validate() throws {
    guard (3...10_000).contains(hosts), (10_000...10_000_000).contains(shards) else {
      throw ValidationError("--hosts is 3 to 10,000, and --shards 10,000 to 10,000,000")
    }
  }

  func run() throws {
    for count in [shards / 100, shards] { StandardOutput.print(try measure(count)) }
  }

  private func measure(_ count: Int) throws -> String {
    let (clock, now) = (ContinuousClock(), ContinuousClock.now)
    var (state, requests) = try cluster(shards: count)
    var supervisor = Supervisor(.init(MaintenanceRules()), seed: 0, from: now)
    func send(_ place: Int) -> Supervisor.Output {
      let id = Supervisor.RequestID(UInt64(place))
      return supervisor.step(
        .request(id, .host(requests[place]), (now, state.snapshot)), in: state.snapshot, at: now)
    }
    func ask(_ place: Int) throws {
      guard case .host(let answer)? = try send(place).answers.first?.answer.get()
      else { throw ValidationError("\(requests[place].node) is not admitted") }
      requests[place].known = answer.version
      requests[place].round = answer.round
    }
    let first = try clock.measure { for place in requests.indices { try ask(place) } }
    let rounds = try (0..<9).map { _ in
      try clock.measure { for place in requests.indices { try ask(place) } }
    }
    for place in requests.indices {
      requests[place].waits = true
      _ = send(place)
    }
    let key = ShardKey(database: .default, relation: 16_384, shard: 0)
    _ = try state.apply(
      CommandBatch(.changeShard(key, to: .leader(requests[1].node))),
      at: state.snapshot.applied.next
    ).get()
    var woken = 0
    let change = clock.measure {
      woken = supervisor.step(.newState, in: state.snapshot, at: now).answers.count
    }
    func micro(_ time: Duration) -> Int { Int(time / .microseconds(1)) }
    return
      "\(count) shards: a new leader tells all hosts in \(micro(first) / 1_000) ms; "
      + "a request at rest "
      + "\(micro(rounds.sorted()[4] * 1_000 / hosts)) ns; a change \(micro(change)) µs, wakes "
      + "\(woken) hosts"
  }

  /// Tables of a hundred shards, each shard on three neighbouring hosts.
  private func cluster(shards count: Int) throws -> (ClusterState, [HostRequest]) {
    var state = ClusterState()
    func apply(_ commands: Command...) throws {
      _ = try state.apply(CommandBatch(commands), at: state.snapshot.applied.next).get()
    }
    try apply(.raiseFeatureLevel(to: .newest), .bootstrapDefault(owner: "aion"))
    guard let time = TimeToLive(.seconds(3_600)) else { return (state, []) }
    let requests = try (0..<hosts).map { number in
      let node = try NodeID("node-\(number)")
      let heartbeat = Heartbeat(node: node, rpcEndpoint: "\(node):1", agent: 1, timeToLive: time)
      let request = HostRequest(heartbeat, disk: 1, leadership: .granted)
      try apply(
        .registerNode(node, rpcEndpoint: heartbeat.rpcEndpoint, agent: 1, timeToLive: time),
        .registerHost(request.identity))
      return request
    }
    for table in 0..<count / 100 {
      let placements = (0..<100).map { shard in
        (0..<3).map {
          ShardPlacement(
            shard: ShardID(UInt32(shard)), node: requests[(table * 100 + shard + $0) % hosts].node,
            role: $0 == 0 ? .leader : .follower)
        }
      }
      try apply(
        .createTable(
          CreateTableRequest(name: "t\(table)", database: .default), placements: placements))
    }
    return (state, requests)
  }
}
