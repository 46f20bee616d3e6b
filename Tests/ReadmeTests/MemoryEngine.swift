import AionEngineChecks
import Foundation
import StoreEngine

/// The disks of engines in one process, and the way of their messages.
actor MemoryNetwork {
  fileprivate var engines: [String: MemoryEngine] = [:]

  /// A new engine takes over the records of the last one at its address.
  func start(_ node: NodeID, with flaw: MemoryEngine.Flaw? = nil) async -> MemoryEngine {
    let former = await engines[node.name]?.lastAssigned
    let records = await engines[node.name]?.records ?? []
    let engine = MemoryEngine(at: node.name, records: records, flaw: flaw, on: self)
    engines[node.name] = engine
    if flaw == .resumesItsAssignment, let former { _ = await engine.assign(former) }
    return engine
  }

  /// The engine also keeps its records as text in a file, which a check can damage.
  func start(
    _ node: NodeID, in directory: String, with flaw: MemoryEngine.Flaw?
  ) async throws -> MemoryEngine {
    let engine = await start(node, with: flaw)
    try await engine.open(URL(filePath: "\(directory)/journal"))
    return engine
  }

  /// Stands for the timers of real engines. Only a cut and a missing assignment lose messages.
  fileprivate func resend() async { for engine in engines.values { await engine.resend() } }
}

/// The engine of the sharded store, perhaps with a mistake.
actor MemoryEngine: CheckedEngine {
  enum Flaw {
    case acknowledgesAlone, followsInMemory, leadsInMemory, countsLearners, countsNodes
    case ignoresNextVoters, ignoresOldVoters, resumesItsAssignment, ignoresSeals, forgetsEpochs
    case keepsItsTail, reportsToldEpoch, skipsMissedRows, readsAtOnce, writesWhileFeeding
    case needsNoFollower, readsUnacknowledged, readsWithoutLease, derivesAnywhere, cutsDamageOff
    case hidesFailedWrites
  }

  private struct NotDone: Error {}

  nonisolated let address: String
  fileprivate var records: [DiskRecord]
  private let flaw: Flaw?
  private let network: MemoryNetwork
  private var node: StoreNode
  private var host: ShardHost?
  private var isCutOff = false
  private var isDiskFull = false
  private var waiting: [UInt64: CheckedContinuation<RowReply, Never>] = [:]
  private var requests: UInt64 = 0
  private var written: [String: String] = [:]
  fileprivate var lastAssigned: ShardAssignment?
  private var file: URL?

  fileprivate init(
    at address: String, records: [DiskRecord], flaw: Flaw?, on network: MemoryNetwork
  ) {
    (self.address, self.records, self.flaw, self.network) = (address, records, flaw, network)
    node = StoreNode(records: records)
  }

  func replicas() -> [StoredReplica] { node.storedReplicas() }
  func drop(_ shard: ShardKey) { change { $0.drop(shard) } }

  func assign(_ assignment: ShardAssignment) -> ShardStatus {
    if flaw != .ignoresSeals || assignment.duty != .follow || lastAssigned == nil {
      let assignment = misread(assignment)
      lastAssigned = assignment
      change { $0.assign(assignment) }
      Task { await network.resend() }
    }
    return status(of: assignment.shard)
  }

  func status(of shard: ShardKey) -> ShardStatus {
    var status = node.status(of: shard)
    if isDiskFull, flaw != .hidesFailedWrites { status.objection = "the disk is full" }
    if flaw == .reportsToldEpoch, let own = lastAssigned {
      status.position = ReplicaPosition(epoch: own.epoch, offset: status.position.offset)
    }
    return status
  }

  private func misread(_ assignment: ShardAssignment) -> ShardAssignment {
    var own = assignment
    if flaw == .countsLearners || flaw == .countsNodes, let learner = own.learners.first {
      own.learners = [exchange(&own.voters[1], with: learner)]
    }
    if flaw == .needsNoFollower { own.learners = exchange(&own.voters, with: [assignment.replica]) }
    if flaw == .ignoresNextVoters { own.nextVoters = [] }
    if flaw == .ignoresOldVoters, !own.nextVoters.isEmpty { own.voters = own.nextVoters }
    if flaw == .writesWhileFeeding, own.duty == .feed { own.duty = .lead }
    if flaw == .derivesAnywhere, let origin = own.origin {
      let parent = ShardKey(table: own.shard.table, shard: origin.shard)
      own.origin = ShardOrigin(shard: origin.shard, position: node.status(of: parent).position)
    }
    return own
  }

  fileprivate func open(_ file: URL) throws {
    self.file = file
    guard let lines = try? String(contentsOf: file, encoding: .utf8).split(separator: "\n"),
      case let whole = zip(records, lines).prefix(while: { "\($0)" == $1 }).map(\.0),
      whole.count < records.count
    else { return }
    guard flaw == .cutsDamageOff else { throw NotDone() }
    records = whole
    node = StoreNode(records: whole)
  }

  func attach(_ host: ShardHost) { self.host = host }

  func setCutOff(_ isCutOff: Bool) async {
    self.isCutOff = isCutOff
    await network.resend()
  }

  func failDiskWrites() async -> Bool {
    isDiskFull = true
    return true
  }

  func close() {
    (isCutOff, host) = (true, nil)
    if let file { try? Data(records.map { "\($0)\n" }.joined().utf8).write(to: file) }
    for reply in exchange(&waiting, with: [:]).values { reply.resume(returning: .unknown) }
  }

  func write(_ value: String, forKey key: String, in shard: ShardKey) async throws {
    if isDiskFull { throw NotDone() }
    if lastAssigned?.duty == .lead { written[key] = value }
    if flaw == .acknowledgesAlone, isCutOff { return }
    _ = try await perform(.put(key, value), in: shard)
  }

  func read(key: String, in shard: ShardKey) async throws -> String? {
    if flaw == .readsUnacknowledged, let value = written[key] { return value }
    if flaw == .readsAtOnce { return node.copy(of: shard)?.rows[key] }
    return try await perform(.get(key), in: shard) ?? (flaw == .keepsItsTail ? written[key] : nil)
  }

  private func perform(_ operation: RowOperation, in shard: ShardKey) async throws -> String? {
    requests += 1
    let (request, host, flaw) = (requests, host, flaw)
    let reply = await withCheckedContinuation { reply in
      waiting[request] = reply
      change {
        $0.submit(operation, to: shard, as: request) {
          flaw == .readsWithoutLease || host?.holdsLease(of: shard, epoch: $0) == true
        }
      }
    }
    guard case .value(let value) = reply else { throw NotDone() }
    return value
  }

  fileprivate func resend() { for _ in 1...16 { change { $0.tick() } } }

  private func receive(_ message: PeerMessage) {
    guard !isCutOff else { return }
    var message = message
    if flaw == .forgetsEpochs, let own = lastAssigned, own.duty == .follow {
      node = StoreNode(records: records)
      node.assign(own)
    }
    if flaw == .skipsMissedRows, case .append(let after, let entries, let done) = message.body,
      entries.count > 7, after.offset > 8
    {
      let empty = entries.map { StoreEntry(epoch: $0.epoch, change: .write(.get(""))) }
      message.body = .append(after: after, empty, acknowledged: done)
    }
    change { $0.receive(message) }
  }

  private func change(_ input: (inout StoreNode) -> Void) {
    input(&node)
    let effects = node.takeEffects()
    if flaw != (lastAssigned?.duty == .follow ? .followsInMemory : .leadsInMemory) {
      records += effects.records
    }
    for (request, reply) in effects.replies {
      waiting.removeValue(forKey: request)?.resume(returning: reply)
    }
    for (address, message) in effects.messages where !isCutOff {
      Task { await network.engines[address]?.receive(message) }
    }
  }
}
