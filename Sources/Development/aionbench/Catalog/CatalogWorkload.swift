import AionCatalog
import AionModel
import AionWire
import ArgumentParser

/// One round: fills a catalog, then repeats each kind of operation many times.
struct CatalogWorkload {
  private let shards: Int
  private let operations: Int
  private let nodes: [NodeID]
  private var state = ClusterState()
  /// The cost of each step, in the order of the measurements.
  private(set) var costs: [(step: String, nanoseconds: Double)] = []

  init(shards: Int, operations: Int) throws {
    self.shards = shards
    self.operations = operations
    nodes = try (0..<100).map { try NodeID("node-\($0)") }
    for node in nodes {
      apply(.upsertNode(NodeDescriptor(id: node, rpcEndpoint: "\(node):7400")))
    }
  }

  mutating func run() throws {
    fill()
    updatePlacements()
    try codeCommands()
    // Reads come before nodes go down.
    try read()
    writeInASession()
    try codeState()
  }

  private mutating func fill() {
    let commands = (0..<shards).map { number in
      Command.upsertShard(
        ShardDescriptor(key: key(number), placements: placements(number, leader: 0)))
    }
    measure("apply upsertShard, a new one", commands.count) { workload in
      for command in commands { workload.apply(command) }
    }
  }

  private mutating func updatePlacements() {
    let updates = (1...3).map(updates(leader:))
    measure("apply updatePlacement", operations) { workload in
      for command in updates[0] { workload.apply(command) }
    }
    var held = state.snapshot
    measure("apply updatePlacement, an old snapshot is held", operations) { workload in
      for command in updates[1] { workload.apply(command) }
    }
    measure("apply updatePlacement, a new snapshot before each", operations) { workload in
      for command in updates[2] {
        held = workload.state.snapshot
        workload.apply(command)
      }
    }
    withExtendedLifetime(held) {}
  }

  private mutating func writeInASession() {
    measure("apply markNode", operations) { workload in
      for turn in 0..<workload.operations { workload.apply(workload.mark(turn)) }
    }
    apply(.openSession)
    let batches = (0..<operations).map { turn in
      let sequence = SequenceNumber(UInt64(turn + 1))
      return CommandBatch(
        [mark(turn)],
        stamp: SessionStamp(session: 1, sequence: sequence, answeredBelow: sequence))
    }
    measure("apply markNode, in a session", batches.count) { workload in
      for batch in batches { workload.apply(batch) }
    }
  }

  private mutating func codeCommands() throws {
    let batch = CommandBatch(.updatePlacement(key(1), to: placements(1, leader: 0)))
    var bytes: [UInt8] = []
    measure("encode a batch with one updatePlacement", operations) { workload in
      for _ in 0..<workload.operations { bytes = batch.encoded() }
    }
    var names = NodeNames()
    try measure("decode it", operations) { workload in
      for _ in 0..<workload.operations { _ = try CommandBatch(decoding: bytes, names: &names) }
    }
  }

  private mutating func read() throws {
    var generator = SplitMix64(seed: 2)
    let keys = (0..<operations).map { _ in key(.random(in: 0..<shards, using: &generator)) }
    let snapshot = state.snapshot
    try measure("the leader of a shard", keys.count) { _ in
      for key in keys { _ = try snapshot.leader(of: .key(key)) }
    }
    try measure("the shard for a write to a table", keys.count) { _ in
      for key in keys { _ = try snapshot.resolveWriteShard(of: key.table, key: [1, 2, 3]) }
    }
  }

  private mutating func codeState() throws {
    let snapshot = state.snapshot
    var chunks: [[UInt8]] = []
    measure("encode the state, a shard", shards) { _ in
      var encoder = SnapshotEncoder(snapshot)
      var writer = WireWriter(reservingCapacity: 300_000)
      while encoder.fill(&writer, upTo: 256 * 1_024) { chunks.append(writer.take()) }
    }
    var decoded = ClusterSnapshot()
    try measure("decode the state, a shard", shards) { _ in
      var decoder = SnapshotDecoder()
      for chunk in chunks { try decoder.read(chunk) }
      decoded = try decoder.finish(appliedThrough: snapshot.applied)
    }
    guard decoded.digest == snapshot.digest else {
      throw ValidationError("the state that was decoded is not the one that was encoded")
    }
  }
}

extension CatalogWorkload {
  private mutating func measure(
    _ step: String, _ count: Int, _ body: (inout CatalogWorkload) throws -> Void
  ) rethrows {
    let start = ContinuousClock.now
    try body(&self)
    costs.append((step, (ContinuousClock.now - start) / .nanoseconds(1) / Double(count)))
  }

  private mutating func apply(_ command: Command) { apply(CommandBatch(command)) }

  private mutating func apply(_ batch: CommandBatch) {
    state.apply(batch, at: state.snapshot.applied.next)
  }

  /// Marks two nodes down and up alternately, so that every command changes something.
  private func mark(_ turn: Int) -> Command {
    .markNode(nodes[turn % 2], live: turn / 2 % 2 == 1)
  }

  private func updates(leader: Int) -> [Command] {
    var generator = SplitMix64(seed: UInt64(leader))
    return (0..<operations).map { _ in
      let number = Int.random(in: 0..<shards, using: &generator)
      return .updatePlacement(key(number), to: placements(number, leader: leader % 3))
    }
  }

  private func key(_ number: Int) -> ShardKey {
    ShardKey(
      database: 1, relation: RelationID(UInt64(number / 8)), shard: ShardID(UInt32(number % 8)))
  }

  private func placements(_ number: Int, leader: Int) -> [ShardPlacement] {
    (0..<3).map { replica in
      ShardPlacement(
        shard: key(number).shard, node: nodes[(number + replica) % nodes.count],
        role: replica == leader ? .leader : .follower)
    }
  }
}
