import AionEngineChecks
import StoreEngine

/// The disks of engines in one process, and the way of their messages.
actor MemoryNetwork {
  fileprivate var engines: [String: MemoryEngine] = [:]

  /// A new engine takes over the records of the last one at its address.
  func start(_ node: NodeID, with flaw: MemoryEngine.Flaw? = nil) async -> MemoryEngine {
    let records = await engines[node.name]?.records ?? []
    let engine = MemoryEngine(at: node.name, records: records, flaw: flaw, on: self)
    engines[node.name] = engine
    return engine
  }

  /// Stands for the timers of real engines. Only a cut and a missing assignment lose messages.
  fileprivate func resend() async { for engine in engines.values { await engine.resend() } }
}

/// The engine of the sharded store, perhaps with a mistake.
actor MemoryEngine: CheckedEngine {
  enum Flaw { case acknowledgesAlone, ignoresSeals, readsWithoutLease, keepsItsTail }

  private struct NotDone: Error {}

  nonisolated let address: String
  fileprivate var records: [DiskRecord]
  private let flaw: Flaw?
  private let network: MemoryNetwork
  private var node: StoreNode
  private var host: ShardHost?
  private var isCutOff = false
  private var waiting: [UInt64: CheckedContinuation<RowReply, Never>] = [:]
  private var requests: UInt64 = 0
  private var written: [String: String] = [:]
  private var lastAssigned: ShardAssignment?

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
      lastAssigned = assignment
      change { $0.assign(assignment) }
      Task { await network.resend() }
    }
    return status(of: assignment.shard)
  }

  func status(of shard: ShardKey) -> ShardStatus { node.status(of: shard) }

  func attach(_ host: ShardHost) { self.host = host }

  func setCutOff(_ isCutOff: Bool) async {
    self.isCutOff = isCutOff
    await network.resend()
  }

  func close() {
    (isCutOff, host) = (true, nil)
    for reply in exchange(&waiting, with: [:]).values { reply.resume(returning: .unknown) }
  }

  func write(_ value: String, forKey key: String, in shard: ShardKey) async throws {
    if lastAssigned?.duty == .lead { written[key] = value }
    if flaw == .acknowledgesAlone, isCutOff { return }
    _ = try await perform(.put(key, value), in: shard)
  }

  func read(key: String, in shard: ShardKey) async throws -> String? {
    try await perform(.get(key), in: shard) ?? (flaw == .keepsItsTail ? written[key] : nil)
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

  fileprivate func resend() { for _ in 1...2 { change { $0.tick() } } }

  private func receive(_ message: PeerMessage) {
    if !isCutOff { change { $0.receive(message) } }
  }

  private func change(_ input: (inout StoreNode) -> Void) {
    input(&node)
    let effects = node.takeEffects()
    records += effects.records
    for (request, reply) in effects.replies {
      waiting.removeValue(forKey: request)?.resume(returning: reply)
    }
    for (address, message) in effects.messages where !isCutOff {
      Task { await network.engines[address]?.receive(message) }
    }
  }
}
