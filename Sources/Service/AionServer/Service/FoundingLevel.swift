import AionCatalog
import AionCluster
import AionLog
import AionModel
import AionNode
import AionRPC
import AionRaft
import Logging
import Synchronization

/// Raises a group that is founded empty to the newest feature level that all its founders know. It
/// has no earlier release to go back to.
struct FoundingLevel {
  private let configuration: ServerConfiguration
  private let switchboard: Switchboard
  private let logger: Logger

  /// For how long after its first election a group counts as new.
  private static let newness = Duration.seconds(60)

  /// Nil unless this process founds a group, and the settings leave the level open. Call it before
  /// other members can connect.
  init?(
    _ configuration: ServerConfiguration, hasBegun: Bool, switchboard: Switchboard, logger: Logger
  ) {
    if configuration.isUpgradeSet, configuration.upgrade == .manual { return nil }
    if case .joining = configuration.beginning { return nil }
    // A founder may be restarted while it waits for the others.
    guard let plane = switchboard.plane,
      !hasBegun || !plane.status().isIntroduced || plane.wasOnlyPrepared
    else { return nil }
    (self.configuration, self.switchboard, self.logger) = (configuration, switchboard, logger)
  }

  /// Raises the level of a group of one, so that its first client finds it raised.
  func raiseIfAlone() async {
    guard let plane = switchboard.plane, plane.hasAlwaysBeenAlone else { return }
    _ = await raise(to: .newest, by: plane)
  }

  /// Returns once the level is decided, or the group is no longer new.
  func run() async {
    var elected: ContinuousClock.Instant?
    var asked = Duration.zero
    while !Task.isCancelled, let plane = switchboard.planeForWrites,
      plane.snapshot().featureLevel == .first
    {
      if elected == nil, switchboard.leadership.leader != nil { elected = .now }
      let age = elected.map { ContinuousClock.now - $0 } ?? .zero
      guard age < Self.newness else { return }
      if switchboard.leadership.role == .leader {
        if await raise(to: lowest(of: plane.status().memberLevels.map(\.level)), by: plane) {
          return
        }
      } else if age > asked + .seconds(1) {
        asked = age
        if await askLeader() { return }
      }
      try? await Task.sleep(for: min(configuration.tick, .milliseconds(20)))
    }
  }

  /// A leader of an earlier release raises the level only when it is asked to.
  ///
  /// - Returns: Whether the level is decided.
  private func askLeader() async -> Bool {
    guard let leader = switchboard.leadership.leader,
      let address = switchboard.book.addresses(of: leader).first,
      let group = switchboard.client(configuration)
    else { return false }
    var isDecided = false
    if let status = try? await group.status(at: address), status.role == .leader {
      let levels = status.members.map(\.knownLevel)
      if status.release != "0.1.0" {
        // That leader raises the level itself. But this member may take over before it has.
        isDecided = lowest(of: levels) == .first
        logger.debug("the leader has not raised the feature level yet")
      } else if levels.allSatisfy({ $0 == nil }) {
        isDecided = true
      } else {
        // Release 0.2.0 calls itself 0.1.0 too, but reports the levels of the members.
        isDecided = await raise(to: lowest(of: levels), by: group)
      }
    }
    await group.close()
    return isDecided
  }

  /// Nil while a member has not reported its level.
  private func lowest(of levels: [FeatureLevel?]) -> FeatureLevel? {
    levels.contains(nil) ? nil : levels.compactMap(\.self).min()
  }

  /// - Returns: Whether the level is decided.
  private func raise(to level: FeatureLevel?, by group: some CommandProposer) async -> Bool {
    guard let level else { return false }
    guard level > .first else { return true }
    return await Upgrade.raise(to: level, by: group, logger: logger)
  }
}

extension ReplicatedControlPlane {
  /// Whether a group of one runs for the first time in a directory of `aiond bootstrap`.
  fileprivate var wasOnlyPrepared: Bool {
    hasAlwaysBeenAlone && recoveryReport.entries == 0 && status().storage.snapshotIndex == .zero
  }
}

extension Switchboard {
  /// Clients that have waited for a new group call its leader before that has raised the level, and
  /// would get counted sessions. The wait is short, because a founder may have failed meanwhile.
  func untilLevelIsDecided() async throws(ClusterError) {
    let end = ContinuousClock.now + .seconds(1)
    while !isFounded.load(ordering: .acquiring), .now < end {
      guard leadership.role == .leader else { throw notLeader }
      do { try await Task.sleep(for: .milliseconds(5)) } catch { throw .cancelled }
    }
  }
}
