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
    let engine = Engine(loop: loop, runner: runner)
    let host = try await ShardHost.start(configuration, engine: engine, on: plane)
    loop.execute { runner.value.host = host }
    return StoreServer(host: host, engine: engine)
  }

  /// Drops all messages from and to other nodes, or ends that: a partition, to try.
  public func setCutOff(_ isCutOff: Bool) {
    engine.loop.execute { engine.runner.value.isCutOff = isCutOff }
  }
}

/// All that the control plane needs of the store.
private struct Engine: ShardEngine {
  let loop: any EventLoop
  let runner: NIOLoopBound<StoreRunner>

  func replicas() async throws -> [StoredReplica] { try await synced { $0.storedReplicas() } }

  func assign(_ assignment: ShardAssignment) async throws -> ShardStatus {
    try await synced { node in
      node.assign(assignment)
      return node.status(of: assignment.shard)
    }
  }

  func status(of shard: ShardKey) async throws -> ShardStatus {
    try await synced { $0.status(of: shard) }
  }

  func drop(_ shard: ShardKey) async throws { try await synced { $0.drop(shard) } }

  /// Returns once everything that the answer rests on is on disk.
  private func synced<Answer: Sendable>(
    _ body: @escaping @Sendable (inout StoreNode) -> Answer
  ) async throws -> Answer {
    await withCheckedContinuation { continuation in
      loop.execute {
        let answer = runner.value.change(body)
        runner.value.afterSync.append { continuation.resume(returning: answer) }
      }
    }
  }
}

/// Gives the node its inputs, and carries out its effects: first the disk, then the sockets.
private final class StoreRunner {
  var host: ShardHost?
  var isCutOff = false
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

  func receive(_ packet: Packet, on channel: any Channel) {
    switch packet {
    case .peers(let messages):
      for message in messages where !isCutOff { change { $0.receive(message) } }
    case .request(let id, let shard, let operation):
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
