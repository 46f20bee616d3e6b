package import AionCatalog
import AionModel
import Synchronization

/// A service that keeps states for readers (`StatePin`).
package protocol PinningService: Sendable {
  var pins: PinnedStates { get }
}

/// The states that a member keeps, so that a long read is not outdated by the writes beside it.
///
/// A state shares with the present one all that has not changed since. So it costs nothing at
/// first, and more with each write. A reader whose state is dropped goes on in the present one, or
/// begins again.
package final class PinnedStates: Sendable {
  /// Further readers get no pin, so that they do not push out the long ones.
  package static let mostStates = 4_096
  package static let mostMemory = ByteCount.mebibytes(128)
  /// A state is dropped after so many reviews without a read.
  package static let longestRest = 10
  /// The inner nodes of a tree, of which each state has its own copies.
  private static let memoryOfState = ByteCount.kibibytes(8)

  private let states = Mutex<[UInt64: (state: ClusterSnapshot, rest: Int)]>([:])

  package init() {}

  package var count: Int { states.withLock { $0.count } }

  package func state(for pin: StatePin) -> ClusterSnapshot? {
    guard let index = pin.index else { return nil }
    return states.withLock { states in
      guard let state = states[pin.ticket]?.state, state.applied == index else { return nil }
      states[pin.ticket]?.rest = 0
      return state
    }
  }

  package func keep(_ state: ClusterSnapshot, for pin: StatePin) {
    // The former state is freed after the lock.
    _ = states.withLock { states in
      states.count < Self.mostStates || states[pin.ticket] != nil
        ? states.updateValue((state, 0), forKey: pin.ticket) : nil
    }
  }

  /// Drops the states that nobody reads, and those that take too much memory. Call it each second.
  ///
  /// - Parameter present: Called under the lock, so that no pinned state is newer.
  package func review(against present: () -> ClusterSnapshot) {
    _ = states.withLock { states in
      guard !states.isEmpty else { return states }
      let (before, present) = (states, present())
      let room = Self.mostMemory - ByteCount(Self.memoryOfState.bytes * states.count)
      states = before.compactMapValues { state, rest in
        let fits = present.extraMemory(of: state).map { $0 <= room } == true
        return fits && rest < Self.longestRest ? (state, rest + 1) : nil
      }
      return before
    }
  }

  /// Reviews the states until the task is cancelled.
  package func run(against present: () -> ClusterSnapshot) async {
    while (try? await Task.sleep(for: .seconds(1))) != nil { review(against: present) }
    states.withLock { $0 = [:] }
  }
}
