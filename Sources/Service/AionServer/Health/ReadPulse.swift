import AionCluster
import AionModel
import Synchronization

/// Checks whether this member can confirm that its state is up to date. Only the leader can confirm
/// that: a follower that receives no entries does not know about them.
final class ReadPulse: Sendable {
  /// The time without a confirmation after which this is reported.
  private static let timeout = Duration.seconds(5)

  private let start = ContinuousClock.now
  private let lastBeat = Mutex<ContinuousClock.Instant?>(nil)

  /// Asks for a confirmation every second, until the task is cancelled.
  func run(_ plane: ReplicatedControlPlane) async {
    while !Task.isCancelled {
      do throws(ClusterError) {
        try await plane.confirmRead()
        lastBeat.withLock { $0 = .now }
      } catch {
        // There is no leader, or it does not answer. Try again.
      }
      // The member is not ready before the first confirmation, so that one is sought in haste.
      try? await Task.sleep(for: age == nil ? .milliseconds(20) : .seconds(1))
    }
  }

  /// The time since the last confirmation; nil before the first one.
  var age: Duration? { lastBeat.withLock { $0 }.map { .now - $0 } }

  /// The time since the last confirmation; nil while it is not unusually long.
  func silence(electionTimeout: Duration, at now: ContinuousClock.Instant = .now) -> Duration? {
    let silence = now - (lastBeat.withLock { $0 } ?? start)
    return silence > max(Self.timeout, electionTimeout) ? silence : nil
  }
}
