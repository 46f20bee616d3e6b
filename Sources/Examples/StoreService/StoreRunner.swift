import AionRPC
import Foundation
import NIOCore
import StoreEngine

/// Gives the node its inputs, and carries out its effects: first the disk, then the sockets.
final class StoreRunner {
  var host: ShardHost?
  var isCutOff = false
  var sickness = Sickness() { didSet { for call in exchange(&hungCalls, with: []) { call() } } }
  private var hungCalls: [() -> Void] = []
  var afterSync: [() -> Void] = []
  /// Why the journal cannot be written, and when to try again. The memory is then ahead of the
  /// disk, so the node takes and sends nothing.
  private(set) var failure: (error: any Error, nextAttempt: NIODeadline)?
  /// The position of each copy on the disk.
  private var synced: [ShardKey: ReplicaPosition] = [:]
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
    for (shard, copy) in node.copies { synced[shard] = copy.last }
  }

  /// The status while the journal cannot be written (8); nil if it can.
  func objection(for shard: ShardKey) -> ShardStatus? {
    failure.map {
      ShardStatus(
        position: synced[shard] ?? .zero, objection: "its journal cannot be written: \($0.error)")
    }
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

  func works(_ shard: ShardKey) -> Bool { !sickness.hasFailed && !sickness.isHung(shard) }

  func receive(_ packet: Packet, on channel: any Channel) {
    switch packet {
    case .peers(let messages):
      for message in messages where !isCutOff && failure == nil && works(message.shard) {
        change { $0.receive(message) }
        host?.positionChanged(of: message.shard)
      }
    case .request(let id, let shard, let operation):
      guard works(shard) else { return }
      guard failure == nil else { return channel.send(.reply(id, .notLeader)) }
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

  private func save(_ records: [DiskRecord]) {
    // Nothing is written before the host has locked the directory, and has called.
    guard failure.map({ $0.nextAttempt <= .now() }) ?? !records.isEmpty else { return }
    var records = records
    do {
      // After a failure the end of the file is unknown, so only a new file will do.
      if journal.isLong || failure != nil {
        records = node.copies.map { .copy($0.shard, $0.copy) }
        try journal.rewrite(as: records)
        synced = [:]
      } else {
        try journal.append(records)
      }
    } catch {
      failure = (error, .now() + .seconds(1))
      return
    }
    failure = nil
    for record in records {
      switch record {
      case .copy(let shard, _), .entries(let shard, _, _), .drop(let shard):
        synced[shard] = node.copy(of: shard)?.last
      }
    }
  }

  private func flush() {
    isFlushDue = false
    var effects = node.takeEffects()
    if sickness.slowness > .zero, !effects.records.isEmpty {
      Thread.sleep(forTimeInterval: sickness.slowness / .seconds(1))
    }
    save(effects.records)
    if failure != nil {
      effects.messages = []
      effects.replies = clients.keys.map { ($0, .unknown) }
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
