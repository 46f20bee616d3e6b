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
