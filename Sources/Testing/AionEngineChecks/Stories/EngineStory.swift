import AionServer

/// One sentence of the promises in EnginePromises.md, with the situation that probes it.
package enum EngineStory: String, CaseIterable, Sendable, CustomStringConvertible {
  case majority
  case followersStore
  case leaderStores
  case learners
  case placings
  case nextVoters
  case entryForNextVoters
  case unassigned
  case seal
  case followedEpoch
  case tail
  case positions
  case equalCopies
  case firstEntry
  case feeding
  case dirtyRead
  case endOfLease
  case split
  case damage
  case failedWrite

  package var description: String {
    switch self {
    case .majority: "promise 1: a write needs a majority of the voters"
    case .followersStore: "promise 1: a follower has on disk what it has answered"
    case .leaderStores: "promise 1: a leader has on disk what it has acknowledged"
    case .learners: "promise 1: learners do not count"
    case .placings: "promise 1: followers count as replicas, not as nodes"
    case .nextVoters: "promise 1: while voters change, a write needs both majorities"
    case .entryForNextVoters: "promise 1: a leader writes an entry for the next voters"
    case .unassigned: "promise 2: a replica takes entries only with an assignment"
    case .seal: "promise 2: a replica refuses epochs below one that it was told"
    case .followedEpoch: "promise 2: a replica refuses epochs below one that it has followed"
    case .tail: "promise 2: a tail that differs from the leader's log is cut off"
    case .positions: "promise 3: a position is the epoch and offset of the last entry"
    case .equalCopies: "promise 3: two copies at one position are equal"
    case .firstEntry: "promise 4: a new leader serves after an entry of its own epoch"
    case .feeding: "promise 4: a leader that feeds takes no reads or writes"
    case .dirtyRead: "promise 5: reads show only acknowledged writes"
    case .endOfLease: "promise 5: without the lease, a read needs a majority"
    case .split: "promise 6: a split derives at one position, and keeps to its ranges"
    case .damage: "promise 7: a damaged copy is never read as a shorter log"
    case .failedWrite: "promise 8: a leader that cannot write says so"
    }
  }

  /// The check that plays it.
  var promise: EnginePromise {
    switch self {
    case .majority, .learners, .placings, .dirtyRead: .majority
    case .followersStore, .leaderStores, .damage, .failedWrite: .restart
    case .nextVoters, .entryForNextVoters: .newVoter
    case .unassigned, .seal, .followedEpoch: .seal
    case .tail, .positions, .equalCopies: .tail
    case .firstEntry, .feeding, .endOfLease: .staleLeader
    case .split: .split
    }
  }

  /// Each story has a table of its own: an engine in memory may keep the copies of the last.
  var shard: ShardKey {
    let place = Self.allCases.prefix { $0 != self }.count
    return ShardKey(database: .default, relation: RelationID(UInt64(100 + place)), shard: 0)
  }

  /// Other writes would hide what these stories look for.
  private var hasWriter: Bool {
    ![.entryForNextVoters, .followedEpoch, .positions, .endOfLease].contains(self)
  }

  package func check(within patience: Duration, start: @escaping EnginePromise.Start) async throws {
    do {
      try await play(within: patience, overHTTP: false) { settings, server in
        try await HostedEngine(
          start(settings.node, settings.directory), settings, on: server.client.within(patience),
          patience: patience)
      }
    } catch is NotApplicable {}
  }

  /// - Throws: `BrokenPromise`, `NotApplicable`; the errors of `launch`.
  package func play(
    within patience: Duration, overHTTP: Bool, launch: @escaping StagedNode.Launch
  ) async throws {
    try await Trial.withMember(servingHTTP: overHTTP) { server, folder in
      let stage = Stage(self, patience: patience, on: server, in: folder, launch: launch)
      var failure: (any Error)?
      do { try await play(on: stage) } catch { failure = error }
      await stage.kill(stage.nodes.keys.sorted())
      if let failure { throw failure }
    }
  }

  private func play(on stage: Stage) async throws {
    try await stage.start("n1", "n2", "n3")
    if self == .split, stage.prompter["n1"].hello?.splits == false {
      throw NotApplicable(reason: "its host says that it does not split")
    }
    try await stage.tell()
    for number in 1...8 { try await stage.write("row-\(number)") }
    try await stage.catchUp("n2", "n3")
    let writing = Task { [writer = stage.writer] in if hasWriter { await writer.run(in: shard) } }
    defer { writing.cancel() }
    try await stage.provoke()
    writing.cancel()
    await writing.value
    try await stage.cut()
    try await stage.expectAllRows()
  }
}

/// A story cannot be played with this engine.
package struct NotApplicable: Error {
  package let reason: String
}
