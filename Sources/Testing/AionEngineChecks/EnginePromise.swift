public import AionMetadata
public import AionServer

/// A promise that an engine with granted leadership must keep.
public enum EnginePromise: String, Sendable, CaseIterable, CustomStringConvertible {
  case majority = "a write is acknowledged only by a majority"
  case seal = "a seal holds"
  case staleLeader = "a stale leader is refused"
  case tail = "a tail is cut"
  case restart = "a restart keeps acknowledged writes"
  case newVoter = "a new voter gets all rows"
  case split = "a split keeps all rows"

  /// Makes the engine of a node, on the copies in a directory.
  public typealias Start =
    @Sendable (_ node: NodeID, _ directory: String) async throws -> any CheckedEngine

  public var description: String { rawValue }

  /// Runs engines under real hosts and a real member in this process, and provokes the situations
  /// in which the promise matters. It takes some seconds, on loopback and in a temporary folder.
  ///
  /// - Parameter patience: How long a step may take. A refusal is awaited for half a second.
  /// - Throws: ``BrokenPromise``; the errors of `start` and of the control plane.
  public func check(within patience: Duration = .seconds(60), start: @escaping Start) async throws {
    try await Trial.run(of: self, patience: patience, start: start) { trial in
      let keys = (1...16).map { "row \($0)" }
      for key in keys { try await trial.write("first", forKey: key) }
      try await provoke(in: trial)
      for key in keys { try await trial.expect("first", forKey: key) }
    }
    for story in EngineStory.allCases where story.promise == self {
      try await story.check(within: patience, start: start)
    }
  }

  private func provoke(in trial: Trial) async throws {
    let (shard, old) = try trial.leader()
    switch self {
    case .majority:
      await old.engine.setCutOff(true)
      try await trial.expectNoWrite(at: old, "\(old.name) was cut off from its followers")
      await old.engine.setCutOff(false)
    case .seal:
      let followers = trial.nodes.filter { $0 !== old }
      for node in followers { node.admit(.following) }
      let epoch = old.epoch
      old.fail(shard)
      try await trial.wait("the seal") { followers.allSatisfy { $0.epoch > epoch } }
      try await trial.expectNoWrite(
        at: old, "the followers of \(old.name) had been told a higher epoch")
      for node in trial.nodes { node.admit(.all) }
    case .staleLeader:
      try await trial.write("old", forKey: "changed")
      await old.engine.setCutOff(true)
      try await trial.depose(old)
      try await trial.write("new", forKey: "changed")
      try await trial.expectNoRead(of: "changed", at: old)
      await old.engine.setCutOff(false)
      try await trial.expectNoWrite(at: old, "\(old.name) had a successor")
      old.admit(.all)
    case .tail:
      await old.engine.setCutOff(true)
      _ = await trial.isAcknowledged("lost", at: old)
      try await trial.depose(old)
      try await trial.write("new", forKey: "later")
      old.admit(.all)
      await old.engine.setCutOff(false)
      try await trial.complete(.leader(old.name))
      try await trial.expect(nil, forKey: "lost")
      try await trial.expect("new", forKey: "later")
    case .restart: try await trial.restartAll()
    case .newVoter:
      let new = try await trial.add("n4")
      let staying = trial.nodes.filter { $0 !== old && $0 !== new }.prefix(1) + [new]
      let placements = ([old] + staying).map {
        ShardPlacement(shard: shard.shard, node: $0.name, role: $0 === old ? .leader : .follower)
      }
      try await trial.complete(.placements(placements))
      try await trial.complete(.leader(new.name))
    case .split: try await trial.complete(.split(at: nil))
    }
  }
}

/// The finding of a check.
public struct BrokenPromise: DescribedError, Hashable, Sendable {
  /// The promise that was checked.
  public let promise: EnginePromise
  /// What has happened.
  public let detail: String

  public var description: String { "the promise that \(promise) is broken: \(detail)" }
}
