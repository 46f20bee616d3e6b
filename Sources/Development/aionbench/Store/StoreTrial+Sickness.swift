import AionOutput
import AionRPC
import ArgumentParser
import Foundation
import StoreEngine
import StoreRig
import StoreService
import Synchronization

extension StoreTrial {
  enum Case: String, CaseIterable, ExpressibleByArgument {
    case leaders, follower, overload, restart, idle
  }

  func measure(_ only: Case) async throws {
    let client = try await store.client()
    try await write(to: store.shards.map(\.key), by: client)
    try await Task.sleep(for: .seconds(6))
    switch only {
    case .leaders: try await measureSickLeaders(by: client)
    case .follower: try await measureFailedFollower()
    case .overload:
      try await countSteps(of: "all syncs take 4 s, for 10 min") {
        for node in store.names { store.tell(node, "slow 4000") }
        try await Task.sleep(for: .seconds(600))
        for node in store.names { store.tell(node, "heal") }
      }
    case .restart:
      try await countSteps(of: "restart all nodes in turn") {
        for node in store.names { try await store.restart(node) }
      }
    case .idle: try await measureIdleHost()
    }
  }

  private func measureSickLeaders(by client: StoreClient) async throws {
    for (place, line) in ["hang 0", "cut", "hang"].enumerated() {
      let shard = store.shards[place % store.shards.count]
      guard let node = shard.leader?.node else { continue }
      try await step("\(line): until \(shard.key.shard) takes a write") {
        store.tell(node, line)
        try await Task.sleep(for: .milliseconds(50))
        try await write(to: [shard.key], by: client)
      }
      store.tell(node, "heal\njoin")
      try await Task.sleep(for: .seconds(5))
    }
  }

  private func measureFailedFollower() async throws {
    let shard = store.shards[0]
    guard let node = shard.voters.first(where: { $0.role == .follower })?.node else { return }
    let start = ContinuousClock.now
    func time(until what: String, _ holds: () async throws -> Bool) async throws {
      while try await !holds() {
        guard .now - start < .seconds(180) else {
          throw StoreFailure("waited in vain until \(what)")
        }
        try await Task.sleep(for: .milliseconds(100))
      }
      StandardOutput.print("a follower fails, until \(what): \((.now - start).inMilliseconds)")
    }
    store.tell(node, "fail")
    try await time(until: "it is shown") {
      try await store.plane.askLeader(ForecastRequest.shard(shard.key)).notes.contains {
        $0.contains("has failed")
      }
    }
    try await time(until: "its replacement begins") {
      store.shards[0].placements.map(\.node) != shard.placements.map(\.node)
    }
  }

  private func measureIdleHost() async throws {
    let node = store.names[0]
    // In hundredths of a second (proc_pid_stat(5)).
    func ticks() throws -> Int {
      try String(contentsOfFile: "/proc/\(store.processID(of: node) ?? 0)/stat", encoding: .utf8)
        .split(separator: " ")[13...14].compactMap { Int($0) }.reduce(0, +)
    }
    let before = (ticks: try ticks(), state: store.catalog.snapshot())
    try await Task.sleep(for: .seconds(20))
    let entries = store.catalog.snapshot().applied.rawValue - before.state.applied.rawValue
    StandardOutput.print(
      "a node with \(before.state.placementCount(on: node)) idle replicas: "
        + "\(Double(try ticks() - before.ticks) / 20) % of a core, \(entries) log entries in 20 s")
  }

  /// Reads in the log what has happened to the shards meanwhile.
  private func countSteps(of title: String, _ body: () async throws -> Void) async throws {
    let plane = store.plane
    let before = try await plane.snapshot()
    try await step(title, body)
    let last = try await plane.snapshot().applied
    // So that some change follows, and ends the loop.
    try await plane.putMetadata(Array("end".utf8), value: [])
    var failovers = 0
    var changesOfVoters = 0
    var grants: [ShardKey: Int] = [:]
    for try await change in plane.changes(from: before.applied.next) {
      for case .advanceShard(let step) in change.batch.commands {
        switch step.action {
        case .seal: failovers += 1
        case .beginVoters: changesOfVoters += 1
        case .grant, .regroup, .feed: grants[step.shard, default: 0] += 1
        default: break
        }
      }
      if change.index >= last { break }
    }
    StandardOutput.print(
      "  \(failovers) failovers, \(changesOfVoters) changes of voters, "
        + "at most \(grants.values.max() ?? 0) grants of one shard")
  }
}
