package import AionCatalog
package import AionModel
import Synchronization

/// The states that a member keeps, so that a long read is not outdated by the writes beside it.
///
/// A state shares with the present one all that has not changed since. So it costs nothing at
/// first, and more with each key that changes. When there are too many pins, or they take too much
/// memory, those of finished listings go first, and then those of the client that has the most. A
/// reader whose state is dropped goes on in the present one, or begins again.
package final class PinnedStates: Sendable {
  /// The pins as one client uses them.
  package struct Account: Sendable {
    fileprivate let pins: PinnedStates
    fileprivate let client: ChangeOrigin

    /// Whoever has pinned it: one index names one state.
    package func state(at index: LogIndex) -> ClusterSnapshot? {
      pins.table.withLock { $0.state(at: index) }?.state
    }

    /// Call it after each read, also from a state that is pinned already.
    ///
    /// - Parameter isFinished: Whether that was the last page of a listing.
    package func keep(_ state: ClusterSnapshot, for pin: StatePin, isFinished: Bool = false) {
      let progress: PinTable.Progress =
        isFinished ? .finished : pin.index == nil ? .begun : .continued
      let key = PinTable.Key(client: client, ticket: pin.ticket)
      // Former states are freed after the lock.
      _ = pins.table.withLock { $0.keep(state, for: key, progress) }
    }
  }

  package static let mostPins = 4_096
  package static let mostMemory = ByteCount.mebibytes(128)
  /// A pin is dropped after so many reviews without a read.
  package static let longestRest = 10
  /// What a dropped state has kept alive may pass to an older one. So after these rounds the oldest
  /// go, which always helps.
  private static let fairRounds = 3

  private let table = Mutex(PinTable())

  package init() {}

  package var count: Int { table.withLock { $0.count } }

  /// - Parameter client: Its role, credential and address tell it from others.
  package func account(of client: ChangeOrigin) -> Account { Account(pins: self, client: client) }

  /// Drops the states that nobody reads, and those that take too much memory. Call it each second.
  package func review(against present: () -> ClusterSnapshot) {
    _ = table.withLock { $0.dropIdle(after: Self.longestRest) }
    for round in 0...Self.fairRounds + 1 {
      // Measuring takes long, so it uses a copy. That is older than the present state.
      let copy = table.withLock { $0 }
      guard copy.count > 0 else { return }
      let costs = copy.costs(beside: present())
      let excess = costs.reduce(ByteCount.zero) { $0 + $1.memory } - Self.mostMemory
      guard excess > .zero else { return }
      let dropped =
        switch round {
        case 0: costs.filter { $0.pin.progress == .finished }
        // With a margin, or the next round would be needed for what has passed to older states.
        case ...Self.fairRounds:
          costs.ofLargestClients(excess + ByteCount(Self.mostMemory.bytes / 4))
        default: costs.oldest(excess)
        }
      _ = table.withLock { $0.drop(dropped.map(\.pin)) }
    }
  }

  /// Reviews the states until the task is cancelled.
  package func run(against present: () -> ClusterSnapshot) async {
    while (try? await Task.sleep(for: .seconds(1))) != nil { review(against: present) }
    table.withLock { $0 = PinTable() }
  }
}
