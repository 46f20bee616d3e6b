public import AionCatalog
package import AionModel
import Synchronization

/// The applied state, which any thread may read while the member's thread applies more entries.
///
/// The lock is held for one command or one read, and never during a sync.
public final class SharedMachine<Machine: StateMachine>: Sendable {
  private struct State {
    var machine: Machine
    /// The state at the last `hideChanges`.
    var earlier: Machine.View?
    var areChangesHidden = false

    /// The state that readers see.
    var view: Machine.View { if areChangesHidden, let earlier { earlier } else { machine.view } }
  }

  private let state: Mutex<State>

  init(_ machine: Machine) { state = Mutex(State(machine: machine)) }

  /// The current state. Taking it costs the same, whatever the size of the state.
  public var view: Machine.View { state.withLock { $0.view } }

  /// The feature level of the current state.
  var featureLevel: FeatureLevel { state.withLock { Machine.featureLevel(of: $0.view) } }

  /// Runs a short read on the current state, under the lock.
  public func read<Answer: Sendable, Failure: Error>(
    _ body: (Machine.View) throws(Failure) -> Answer
  ) throws(Failure) -> Answer {
    try state.withLock { state throws(Failure) in try body(state.view) }
  }

  /// - Parameter changes: Gets the change to publish, if there is one.
  func apply(
    _ command: Machine.Command, at index: LogIndex, changes: inout [Machine.Change]
  ) -> Result<Machine.Outcome, ClusterError> {
    state.withLock { state in
      let outcome = state.machine.apply(command, at: index)
      if let change = state.machine.change(by: command, at: index, to: outcome) {
        changes.append(change)
      }
      return outcome
    }
  }

  /// Records that the entry at `index` is not for the state machine.
  func advance(to index: LogIndex) { state.withLock { $0.machine.advance(to: index) } }

  /// Replaces the state by one that came in a snapshot.
  func replace(by view: Machine.View) { state.withLock { $0 = State(machine: Machine(view)) } }

  /// Readers see the present state until `showChanges` or `undoChanges`.
  func hideChanges() {
    // The state that this replaces is freed outside the lock.
    _ = state.withLock { state in
      state.areChangesHidden = true
      return exchange(&state.earlier, with: state.machine.view)
    }
  }

  /// Shows the changes since `hideChanges`, and does not free the earlier state yet.
  func showChanges() { state.withLock { $0.areChangesHidden = false } }

  /// Returns to the state that readers see.
  func undoChanges() { replace(by: view) }

  /// Frees the state that `showChanges` has left.
  func forgetEarlierState() { _ = state.withLock { $0.earlier.take() } }
}

/// The applied state of the catalog.
public typealias SharedCatalog = SharedMachine<ClusterState>

extension SharedMachine<ClusterState> {
  /// The current state. Taking it costs the same, whatever the size of the state.
  public var snapshot: ClusterSnapshot { view }

  /// Runs a short read on the current state, under the lock. Unlike the generic `read`, it looks up
  /// no type at run time.
  public func read<Answer: Sendable, Failure: Error>(
    _ body: (ClusterSnapshot) throws(Failure) -> Answer
  ) throws(Failure) -> Answer {
    try state.withLock { state throws(Failure) in try body(state.view) }
  }

  /// The current versions, without a copy of the state. Only for the member's thread, between two
  /// calls of the member: the versions include hidden changes.
  package var versions: (catalog: CatalogVersion, placement: PlacementEpoch) {
    state.withLock { ($0.machine.snapshot.catalogVersion, $0.machine.snapshot.placementEpoch) }
  }
}
