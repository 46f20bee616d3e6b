import AionOutput
import AionRPC
import StoreEngine
import StoreRig
import StoreService
import Synchronization

extension StoreTrial {
  /// Times hand-overs, a rolling restart, an absent control plane and a failover.
  func measure(handOvers: Int) async throws {
    let client = try await store.client()
    try await step("write to every shard") {
      try await write(to: store.shards.map(\.key), by: client)
    }
    try await measure(handOvers: handOvers, by: client)
    let before = store.shards.map { $0.placements.map(\.node) }
    try await step("restart all nodes in turn") {
      for node in store.names { try await store.restart(node) }
    }
    let moved = zip(before, store.shards).count { $0 != $1.placements.map(\.node) }
    StandardOutput.print("  shards whose replicas have changed: \(moved)")
    try await Task.sleep(for: .seconds(3))
    try await withoutControlPlane(for: .seconds(30))
    try await Task.sleep(for: .seconds(3))
    let node = store.names[0]
    let led = store.shards.filter { $0.leader?.node == node }.map(\.key)
    try await step("kill \(node), and write to the \(led.count) shards that it has led") {
      try await store.kill(node)
      try await write(to: led, by: client)
    }
  }

  /// One writer writes to a shard without a pause. Its longest request counts for each hand-over.
  private func measure(handOvers: Int, by client: StoreClient) async throws {
    let (shard, writes) = (store.shards[0].key, StoreLoad())
    let key = try keys(in: [shard])[0]
    _ = try await client.perform(.put(key, "0"))
    let writer = Task {
      while !Task.isCancelled { await writes.ask(key, isWrite: true, by: client) }
    }
    var pauses: [Duration] = []
    for _ in 0..<handOvers {
      try await handOver(shard)
      try await Task.sleep(for: .milliseconds(50))
      pauses.append(writes.takeLongest())
    }
    writer.cancel()
    await writer.value
    let (failed, problems) = writes.tally.withLock { ($0.failed, $0.problems) }
    if let problem = problems.first { throw StoreFailure(problem) }
    StandardOutput.print("\(handOvers) hand-overs: \(pauses.summary); \(failed) without an answer")
  }

  func write(to shards: [ShardKey], by client: StoreClient) async throws {
    let keys = try keys(in: shards)
    try await withThrowingTaskGroup(of: Void.self) { group in
      for (place, key) in keys.enumerated() {
        if place >= 64 { try await group.next() }
        // Putting the same value twice does no harm.
        group.addTask {
          _ = try await client.perform(.put(key, "x"), mayRepeat: true)
        }
      }
      try await group.waitForAll()
    }
  }

  /// One key of each shard.
  func keys(in shards: [ShardKey]) throws -> [String] {
    let state = store.catalog.snapshot()
    var (open, keys, number) = (Set(shards), [String](), 0)
    while !open.isEmpty {
      number += 1
      let shard = try state.route(of: store.table, key: Array("key \(number)".utf8)).shard
      if open.remove(shard) != nil { keys.append("key \(number)") }
    }
    return keys
  }
}
