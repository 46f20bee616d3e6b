import AionServer
import Synchronization

/// Writes new rows to the last leader all the time, and remembers those that were acknowledged.
final class StoryWriter: Sendable {
  private let target = Mutex<(any StagedNode)?>(nil)
  private let rows = Mutex<[String]>([])

  /// Each row has its key as its value.
  var acknowledged: [String] { rows.withLock { $0 } }

  func aim(at node: (any StagedNode)?) { target.withLock { $0 = node } }
  func note(_ key: String) { rows.withLock { $0.append(key) } }

  func run(in shard: ShardKey) async {
    for number in 1... {
      guard (try? await Task.sleep(for: .milliseconds(10))) != nil else { return }
      guard let node = target.withLock({ $0 }) else { continue }
      _ = await Trial.answer(within: .milliseconds(200)) {
        try await node.write("load-\(number)", forKey: "load-\(number)", in: shard)
        self.note("load-\(number)")
      }
    }
  }
}

extension Stage {
  /// How long a request that must not succeed is awaited.
  static let refusal = Duration.milliseconds(500)

  func shard(of key: String) -> ShardKey {
    sibling.flatMap { $0.range.contains(Array(key.utf8), by: $0.routing) ? $0.shard : nil }
      ?? plan.shard
  }

  func isAcknowledged(
    _ key: String, at name: NodeID, within limit: Duration = Stage.refusal
  ) async -> Bool {
    guard let node = nodes[name] else { return false }
    return await Trial.answer(within: limit) { [shard = plan.shard] in
      try await node.write(key, forKey: key, in: shard)
    } != nil
  }

  /// Nil if there is no answer.
  func read(
    _ key: String, at name: NodeID, in shard: ShardKey? = nil,
    within limit: Duration = Stage.refusal
  ) async -> String?? {
    guard let node = nodes[name] else { return nil }
    return await Trial.answer(within: limit) { [shard = shard ?? plan.shard] in
      try await node.read(key: key, in: shard)
    }
  }

  /// The end of the story expects the row.
  func write(_ key: String) async throws {
    let leader = plan.replica.node
    _ = try await wait(for: "a write at \(leader)") {
      await isAcknowledged(key, at: leader, within: .seconds(5)) ? true : nil
    }
    writer.note(key)
  }

  func value(of key: String) async throws -> String? {
    let leader = plan.replica.node
    let answer: [String?] = try await wait(for: "a read at \(leader)") {
      await read(key, at: leader, in: shard(of: key), within: .seconds(5)).map { [$0] }
    }
    return answer[0]
  }

  func expectAllRows() async throws {
    for key in writer.acknowledged {
      let found = try await value(of: key)
      try require(
        found == key, else: "the row '\(key)' was acknowledged, and is \(found ?? "gone")")
    }
  }

  func expectNoWrite(at name: NodeID, _ situation: String) async throws {
    let isTaken = await isAcknowledged("refused", at: name)
    try require(!isTaken, else: "\(name) has acknowledged a write \(situation)")
  }

  func expectNoRead(at name: NodeID, _ situation: String) async throws {
    let answer = await read("row-1", at: name)
    try require(answer == nil, else: "\(name) has answered a read \(situation)")
  }
}
