import AionCatalog
import AionModel

/// The pins of a member or of an embedded store, and the states that they name. A state is here as
/// long as a pin names it.
///
/// Each function that drops pins returns their states, so that the caller can free them after its
/// lock.
struct PinTable: Sendable {
  struct Key: Hashable, Sendable {
    let client: ChangeOrigin
    let ticket: UInt64
  }

  /// In the order in which a client loses its pins. Many readers never ask for a second page.
  enum Progress: Comparable, Sendable { case finished, begun, continued }

  struct Pin: Sendable {
    let key: Key
    let index: LogIndex
    let progress: Progress
    /// The number of its last read, among those of all pins.
    let lastRead: Int
    /// The newest log index at that read, for a table that has no reviews.
    let readBeside: LogIndex
    /// The reviews since then.
    var rest = 0
  }

  /// Passing a state itself would count a reference to each of its trees.
  final class HeldState: Sendable {
    let state: ClusterSnapshot

    init(_ state: ClusterSnapshot) { self.state = state }
  }

  /// A pin's share of the memory.
  struct Cost {
    let pin: Pin
    let memory: ByteCount
  }

  /// The inner nodes of a tree, of which each state has its own copies.
  private static let memoryOfState = ByteCount.kibibytes(8)

  private var pins: [Key: Pin] = [:]
  private var states: [LogIndex: (held: HeldState, pins: Int)] = [:]
  private var reads = 0

  var count: Int { pins.count }
  var oldestRead: LogIndex? { pins.values.lazy.map(\.readBeside).min() }

  func state(at index: LogIndex) -> HeldState? { states[index]?.held }

  mutating func keep(
    _ state: ClusterSnapshot, for key: Key, _ progress: Progress, beside present: LogIndex = .zero
  ) -> [HeldState] {
    let isFull = pins.count >= PinnedStates.mostPins && pins[key] == nil
    if isFull, progress == .finished { return [] }
    reads += 1
    states[state.applied, default: (HeldState(state), 0)].pins += 1
    var freed = isFull ? drop(leastNeeded()) : []
    let pin = Pin(
      key: key, index: state.applied, progress: progress, lastRead: reads, readBeside: present)
    if let former = pins.updateValue(pin, forKey: key) { freed += release(former.index) }
    return freed
  }

  /// Counts a review.
  mutating func dropIdle(after reviews: Int) -> [HeldState] {
    let freed = drop { $0.rest >= reviews }
    for place in Array(pins.indices) { pins.values[place].rest += 1 }
    return freed
  }

  mutating func drop(where isDropped: (Pin) -> Bool) -> [HeldState] {
    drop(pins.values.filter(isDropped))
  }

  /// The state that has not been read for the longest time, if there are more than so many.
  func leastRecentState(beyond most: Int) -> LogIndex? {
    guard states.count > most else { return nil }
    let reads = Dictionary(pins.values.map { ($0.index, $0.lastRead) }, uniquingKeysWith: max)
    return reads.min { $0.value < $1.value }?.key
  }

  /// A ticket that has moved on to another state stays.
  mutating func drop(_ dropped: [Pin]) -> [HeldState] {
    var freed: [HeldState] = []
    for pin in dropped where pins[pin.key]?.index == pin.index {
      pins[pin.key] = nil
      freed += release(pin.index)
    }
    return freed
  }

  private mutating func release(_ index: LogIndex) -> [HeldState] {
    states[index]?.pins -= 1
    guard states[index]?.pins == 0, let unused = states.removeValue(forKey: index) else {
      return []
    }
    return [unused.held]
  }

  /// The finished pins, or else some of the clients that have the most. They are many at once, so
  /// that not each new pin has to sort all.
  private func leastNeeded() -> [Pin] {
    let finished = pins.values.filter { $0.progress == .finished }
    guard finished.isEmpty else { return finished }
    var counts: [ChangeOrigin: Int] = [:]
    let ranked = pins.values.sorted { ($0.progress, $0.lastRead) > ($1.progress, $1.lastRead) }
      .enumerated().map { place, pin in
        counts[pin.key.client, default: 0] += 1
        return (pin: pin, rank: (counts[pin.key.client, default: 0], place))
      }
    return ranked.sorted { $0.rank > $1.rank }.prefix(PinnedStates.mostPins / 16).map(\.pin)
  }

  /// The oldest state first. A state is charged with what the next newer one does not share, so the
  /// sum is what they keep alive together. Its pins divide that.
  func costs(beside present: ClusterSnapshot) -> [Cost] {
    var memory: [LogIndex: ByteCount] = [:]
    var newer = present
    for (index, kept) in states.sorted(by: { $0.key > $1.key }) {
      let own = newer.extraMemory(of: kept.held.state) + Self.memoryOfState
      memory[index] = ByteCount(own.bytes / kept.pins)
      newer = kept.held.state
    }
    return pins.values.sorted { ($0.index, $0.lastRead) < ($1.index, $1.lastRead) }.map {
      Cost(pin: $0, memory: memory[$0.index] ?? .zero)
    }
  }
}

extension [PinTable.Cost] {
  /// The first ones that take so much together.
  func oldest(_ wanted: ByteCount) -> Self {
    var left = wanted
    return prefix { cost in
      defer { left -= cost.memory }
      return left > .zero
    }
  }

  /// Pins that take so much together. Each is the oldest of the client that has the most left.
  func ofLargestClients(_ wanted: ByteCount) -> Self {
    var totals: [ChangeOrigin: ByteCount] = [:]
    let ranked = reversed().map { cost in
      totals[cost.pin.key.client, default: .zero] += cost.memory
      return (cost: cost, total: totals[cost.pin.key.client, default: .zero])
    }
    return ranked.sorted { $0.total > $1.total }.map(\.cost).oldest(wanted)
  }
}
