import AionServer

/// What the keys of a `TogetherRun` must be. A key is gone from the moment of its deadline.
struct TogetherModel {
  struct Entry: Equatable {
    var value: Int
    var deadline: WallTime?
  }

  /// One log entry, as far as its undo must know it.
  struct Change {
    let index: LogIndex
    /// Has all its keys.
    let prefix: String
    /// The keys that it has put or deleted, as they were before.
    let before: [String: Entry?]
    /// What it has added to `fileCount`.
    let amount: Int
    var isUndone = false
  }

  static let fileCount = "fs/count"
  static let money = 400

  var entries: [String: Entry] = [:]
  /// The keys of the database; nil if there is none.
  var shop: [String: Entry]?
  var isShopDropped = false
  private(set) var changes: [Change] = []

  mutating func expire(at now: WallTime) {
    entries = entries.filter { $0.value.deadline ?? .last > now }
    shop = shop?.filter { $0.value.deadline ?? .last > now }
  }

  /// The values under a prefix, without that prefix.
  func values(under prefix: String) -> SerialModel.Values {
    Dictionary(
      uniqueKeysWithValues: entries.filter { $0.key.hasPrefix(prefix) }.map {
        (String($0.key.dropFirst(prefix.count)), $0.value.value)
      })
  }

  /// Applies a transaction that may be undone later.
  mutating func commit(
    _ writes: [String: Entry?], adding amount: Int = 0, under prefix: String, at index: LogIndex
  ) {
    var before: [String: Entry?] = [:]
    for (key, entry) in writes {
      before[key] = .some(entries[key])
      entries[key] = entry
    }
    count(amount)
    changes.append(Change(index: index, prefix: prefix, before: before, amount: amount))
  }

  /// Takes a whole change back, unless a later one that is still in force has written a key of it,
  /// or a key is gone whose old value would be overdue.
  mutating func undo(changeAt place: Int, now: WallTime) {
    let change = changes[place]
    let isWrittenSince = changes[(place + 1)...].contains { later in
      !later.isUndone && later.before.keys.contains(where: change.before.keys.contains)
    }
    let isOverdue = change.before.contains { entries[$0] == nil && $1?.deadline ?? .last <= now }
    // An undo that would change nothing writes nothing, so its change stays in force.
    let isIdle = change.amount == 0 && change.before.allSatisfy { entries[$0] == $1 }
    guard !change.isUndone, !isWrittenSince, !isOverdue, !isIdle else { return }
    for (key, entry) in change.before { entries[key] = entry }
    count(-change.amount)
    changes[place].isUndone = true
  }

  /// For when the log no longer has them, or the model cannot tell which were undone.
  mutating func forgetChanges() { changes = [] }

  private mutating func count(_ amount: Int) {
    if amount != 0 { entries[Self.fileCount, default: Entry(value: 0)].value += amount }
  }
}
