import AionLeadership
import AionPlacement
import AionRPC
import Synchronization

/// Counters of the work for nodes and shards since this process started. They are only reported and
/// influence no decision.
final class NodeMeters: Sendable {
  /// Heartbeats received from agents while this process was the leader.
  let heartbeats = Meter()
  /// Heartbeats of nodes that are administratively down, superseded or removed.
  let hopelessHeartbeats = Meter()
  let registrations = Meter()
  /// Nodes that were marked down because their heartbeats stopped.
  let expirations = Meter()
  /// Nodes that announced their shutdown.
  let departures = Meter()
  let passes = Meter()
  let failedPasses = Meter()
  /// Expiries and steps of shards that were not committed.
  let failedProposals = Meter()

  typealias Step = MaintenancePass.Step

  /// The number of plans that were carried out, and of those that were skipped because the state
  /// had changed.
  struct Plans {
    var applied = 0
    var skipped = 0
  }

  private let plans = Mutex<[Step: Plans]>([:])

  func plans(of step: Step) -> Plans { plans.withLock { $0[step] ?? Plans() } }

  func count(_ outcomes: [ShardChangeOutcome]) {
    plans.withLock { plans in
      for outcome in outcomes {
        plans[outcome.step, default: Plans()].applied += outcome.isApplied ? 1 : 0
        plans[outcome.step, default: Plans()].skipped += outcome.isApplied ? 0 : 1
      }
    }
  }

  /// The changes of the leadership of hosted shards.
  struct Elections {
    var counts: [ShardEvent.Kind: Int] = [:]
    /// The sum of the times between the end of a grant and the next grant.
    var pauses = Duration.zero
  }

  private let counted = Mutex(Elections())

  var elections: Elections { counted.withLock { $0 } }

  func count(_ events: [ShardEvent]) {
    counted.withLock { counted in
      for event in events {
        counted.counts[event.kind, default: 0] += 1
        counted.pauses += event.pause
      }
    }
  }
}
