import AionModel

/// A moment on a simulated disk. It stays zero on a disk whose operations take no time.
package struct DiskTime: Comparable, Sendable {
  private let microseconds: Int

  package init(microseconds: Int) { self.microseconds = microseconds }

  static var zero: DiskTime { DiskTime(microseconds: 0) }

  package static func < (left: Self, right: Self) -> Bool { left.microseconds < right.microseconds }
}

/// Changes that are not all durable yet, with their times.
///
/// A member calls its disk and continues at once, while the disk adds up the time that the call
/// would take. These times decide what a crash leaves: a change after the time of the crash was
/// never made, and a sync that had not ended by then has made nothing durable.
struct ChangeJournal<Change: Sendable> {
  enum Record {
    case change(Change)
    case sync(done: DiskTime)
  }

  private(set) var records: [(at: DiskTime, record: Record)] = []

  var isEmpty: Bool { records.isEmpty }

  mutating func note(_ change: Change, at time: DiskTime) {
    records.append((time, .change(change)))
  }

  mutating func noteSync(begun: DiskTime, done: DiskTime) {
    records.append((begun, .sync(done: done)))
  }

  /// Removes and returns, in order, the changes that were made durable by syncs that have ended by
  /// `now`.
  mutating func takeDurable(by now: DiskTime) -> [Change] {
    guard
      let place = records.lastIndex(where: { entry in
        if case .sync(let done) = entry.record { done <= now } else { false }
      })
    else { return [] }
    let begun = records[place].at
    var durable: [Change] = []
    var rest: [(at: DiskTime, record: Record)] = []
    for (position, entry) in records.enumerated() {
      if position <= place, entry.at <= begun {
        if case .change(let change) = entry.record { durable.append(change) }
      } else {
        rest.append(entry)
      }
    }
    records = rest
    return durable
  }

  /// Removes all changes. Returns those that were made by `now` and are not durable.
  mutating func takeUnsynced(by now: DiskTime) -> [Change] {
    defer { records = [] }
    return records.compactMap { entry in
      guard entry.at <= now, case .change(let change) = entry.record else { return nil }
      return change
    }
  }

  /// Drops some of the changes since the last sync, as a failed sync does.
  mutating func forgetSome(_ generator: inout SplitMix64) {
    let synced = records.lastIndex { entry in
      if case .sync = entry.record { true } else { false }
    }
    let kept = records[(synced.map { $0 + 1 } ?? 0)...].filter { _ in generator.draw(below: 2) == 0
    }
    records = records.prefix(synced.map { $0 + 1 } ?? 0) + kept
  }
}

extension SplitMix64 {
  /// The bias is below 2^-40 for the sizes of simulated files.
  mutating func draw(below bound: Int) -> Int { Int(next() % UInt64(bound)) }
}
