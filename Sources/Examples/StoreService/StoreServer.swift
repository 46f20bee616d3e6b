public import AionRPC
import Foundation
import NIOCore
import NIOPosix
import StoreEngine

/// A `StoreNode` on a real disk and real sockets, under a `ShardHost`.
public struct StoreServer: Sendable {
  /// The node's host. Its `stop` hands the shards over.
  public let host: ShardHost
  private let engine: Engine

  /// Opens the directory, listens at the address, and registers the node.
  public static func start(
    _ configuration: ShardHost.Configuration, on plane: RemoteControlPlane
  ) async throws -> StoreServer {
    guard let address = Address(configuration.address) else { throw Unreadable() }
    // A thread of its own, because it waits for the disk.
    let loop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
    let runner = try await loop.submit {
      NIOLoopBound(try StoreRunner(in: configuration.directory, on: loop), eventLoop: loop)
    }.get()
    let listener = try await ServerBootstrap(group: loop)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .childChannelInitializer { $0.receivePackets { runner.value.receive($0, on: $1) } }
      .bind(host: address.host, port: address.port).get()
    loop.scheduleRepeatedTask(initialDelay: .zero, delay: .milliseconds(50)) { _ in
      runner.value.change { $0.tick() }
    }
    var configuration = configuration
    configuration.address = "\(Address(host: address.host, port: listener.localAddress?.port ?? 0))"
    configuration.statusLimit = configuration.statusLimit ?? .seconds(3)
    let engine = Engine(loop: loop, runner: runner)
    let host = try await ShardHost.start(configuration, engine: engine, on: plane)
    loop.execute { runner.value.host = host }
    return StoreServer(host: host, engine: engine)
  }

  /// Drops all messages from and to other nodes, or ends that: a partition, to try.
  public func setCutOff(_ isCutOff: Bool) {
    engine.loop.execute { engine.runner.value.isCutOff = isCutOff }
  }

  /// Has syncs and answers wait for ever, as on a disk that hangs; or only those of one shard.
  public func hang(only shard: ShardID? = nil) {
    change { $0.isHung = { shard ?? $0.shard == $0.shard } }
  }

  /// Has all calls of the engine throw.
  public func fail() { change { $0.hasFailed = true } }

  /// Has each sync take so much longer.
  public func slowDown(by time: Duration) { change { $0.slowness = time } }

  /// Ends these three faults.
  public func heal() { change { $0 = Sickness() } }

  private func change(_ edit: @escaping @Sendable (inout Sickness) -> Void) {
    engine.loop.execute { edit(&engine.runner.value.sickness) }
  }
}

/// Faults of a node that stays alive, to try.
private struct Sickness {
  struct Failure: Error {}

  var isHung: (ShardKey) -> Bool = { _ in false }
  var hasFailed = false
  var slowness = Duration.zero
}

/// All that the control plane needs of the store.
private struct Engine: ShardEngine {
  let loop: any EventLoop
  let runner: NIOLoopBound<StoreRunner>

  func replicas() async throws -> [StoredReplica] { try await synced { $0.storedReplicas() } }

  func assign(_ assignment: ShardAssignment) async throws -> ShardStatus {
    try await synced(for: assignment.shard) { node in
      node.assign(assignment)
      return node.status(of: assignment.shard)
    }
  }

  func status(of shard: ShardKey) async throws -> ShardStatus {
    try await synced(for: shard) { $0.status(of: shard) }
  }

  func drop(_ shard: ShardKey) async throws { try await synced(for: shard) { $0.drop(shard) } }

  /// Returns once everything that the answer rests on is on disk.
  private func synced<Answer: Sendable>(
    for shard: ShardKey? = nil, _ body: @escaping @Sendable (inout StoreNode) -> Answer
  ) async throws -> Answer {
    try await withCheckedThrowingContinuation { continuation in
      loop.execute {
        runner.value.unlessHung(shard) {
          if runner.value.sickness.hasFailed {
            return continuation.resume(throwing: Sickness.Failure())
          }
          let answer = runner.value.change(body)
          runner.value.afterSync.append { continuation.resume(returning: answer) }
        }
      }
    }
  }
}

/// Gives the node its inputs, and carries out its effects: first the disk, then the sockets.
private final class StoreRunner {
  var host: ShardHost?
  var isCutOff = false
  var sickness = Sickness() { didSet { for call in exchange(&hungCalls, with: []) { call() } } }
  private var hungCalls: [() -> Void] = []
  var afterSync: [() -> Void] = []
  private var node: StoreNode
  private var journal: Journal
  private let loop: any EventLoop
  private let links: Links
  private var clients: [UInt64: (id: UInt64, channel: any Channel)] = [:]
  private var requests: UInt64 = 0
  private var isFlushDue = false

  init(in directory: String, on loop: any EventLoop) throws {
    journal = Journal(in: directory)
    node = StoreNode(records: try journal.read())
    self.loop = loop
    links = Links(on: loop) { _, _ in }
  }

  /// All inputs of one turn of the loop share a sync.
  @discardableResult
  func change<Answer>(_ input: (inout StoreNode) -> Answer) -> Answer {
    if !exchange(&isFlushDue, with: true) { loop.assumeIsolated().execute { self.flush() } }
    return input(&node)
  }

  func unlessHung(_ shard: ShardKey?, _ call: @escaping () -> Void) {
    guard let shard, sickness.isHung(shard) else { return call() }
    hungCalls.append { self.unlessHung(shard, call) }
  }

  private func works(_ shard: ShardKey) -> Bool { !sickness.hasFailed && !sickness.isHung(shard) }

  func receive(_ packet: Packet, on channel: any Channel) {
    switch packet {
    case .peers(let messages):
      for message in messages where !isCutOff && works(message.shard) {
        change { $0.receive(message) }
      }
    case .request(let id, let shard, let operation):
      guard works(shard) else { return }
      requests += 1
      clients[requests] = (id, channel)
      change { [host, requests] node in
        node.submit(operation, to: shard, as: requests) {
          host?.holdsLease(of: shard, epoch: $0) == true
        }
      }
    case .reply: break
    }
  }

  private func flush() {
    isFlushDue = false
    let effects = node.takeEffects()
    if sickness.slowness > .zero, !effects.records.isEmpty {
      Thread.sleep(forTimeInterval: sickness.slowness / .seconds(1))
    }
    do {
      // Nothing is written before the host has locked the directory, and has called.
      if journal.isLong, !effects.records.isEmpty {
        try journal.rewrite(as: node.copies.map { .copy($0.shard, $0.copy) })
      } else {
        try journal.append(effects.records)
      }
    } catch {
      // What is on the disk is unknown now, so the node must not answer any more.
      let line = "the journal cannot be written: \(error)\n"
      _ = write(STDERR_FILENO, line, line.utf8.count)
      exit(74)
    }
    for (address, run) in Dictionary(grouping: effects.messages, by: \.address) where !isCutOff {
      let packet = Packet.peers(run.map(\.message))
      links.channel(to: address).whenSuccess { if $0.isWritable { $0.send(packet) } }
    }
    for (request, reply) in effects.replies {
      guard let client = clients.removeValue(forKey: request) else { continue }
      client.channel.send(.reply(client.id, reply))
    }
    for done in exchange(&afterSync, with: []) { done() }
  }
}
