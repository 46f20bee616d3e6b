package import AionCatalog
package import AionModel
import Synchronization

/// The applied state, which any thread may read while the member's thread applies more entries.
///
/// The lock is held for one command or one read, and never during a sync.
package final class SharedMachine<Machine: StateMachine>: Sendable {
  private let state: Mutex<Machine>

  init(_ machine: Machine) { state = Mutex(machine) }

  /// The current state. Taking it costs the same, whatever the size of the state.
  package var view: Machine.View { state.withLock { $0.view } }

  /// The feature level of the current state.
  var featureLevel: FeatureLevel { state.withLock { Machine.featureLevel(of: $0.view) } }

  /// Runs a short read on the current state, under the lock.
  package func read<Answer: Sendable, Failure: Error>(
    _ body: (Machine.View) throws(Failure) -> Answer
  ) throws(Failure) -> Answer {
    try state.withLock { state throws(Failure) in try body(state.view) }
  }

  /// - Parameter changes: Gets the change to publish, if there is one.
  func apply(
    _ command: Machine.Command, at index: LogIndex, changes: inout [Machine.Change]
  ) -> Result<Machine.Outcome, ClusterError> {
    state.withLock { state in
      let outcome = state.apply(command, at: index)
      if let change = state.change(by: command, at: index, to: outcome) {
        changes.append(change)
      }
      return outcome
    }
  }

  /// Records that the entry at `index` is not for the state machine.
  func advance(to index: LogIndex) { state.withLock { $0.advance(to: index) } }

  /// Replaces the state by one that came in a snapshot.
  func replace(by view: Machine.View) {
    releaseElsewhere(state.withLock { exchange(&$0, with: Machine(view)) })
  }
}

/// The applied state of the catalog.
package typealias SharedCatalog = SharedMachine<ClusterState>

extension SharedMachine<ClusterState> {
  /// The current state. Taking it costs the same, whatever the size of the state.
  package var snapshot: ClusterSnapshot { view }

  /// Runs a short read on the current state, under the lock. Unlike the generic `read`, it looks up
  /// no type at run time.
  package func read<Answer: Sendable, Failure: Error>(
    _ body: (ClusterSnapshot) throws(Failure) -> Answer
  ) throws(Failure) -> Answer {
    // The getter of `view` would copy the state, which retains each of its trees.
    try state.withLock { state throws(Failure) in try body(state.snapshot) }
  }

  package var applied: LogIndex { state.withLock { $0.snapshot.applied } }

  /// The current versions, without a copy of the state.
  package var versions: (catalog: CatalogVersion, placement: PlacementEpoch) {
    state.withLock { ($0.snapshot.catalogVersion, $0.snapshot.placementEpoch) }
  }
}
