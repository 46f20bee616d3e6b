import AionCatalog
import AionModel

/// The changes of one key, from its first selected one to the end of the log.
///
/// A put or a deletion can be taken back only if nothing stays after it. An addition can also be
/// taken back under later additions. An earlier undo cancels with the changes that it has taken
/// back, but an ordinary write that happens to restore the old value does not.
///
/// For example, entries 10 and 20 put the key, and entry 30 is the undo of 20. Then 10 can be taken
/// back. If 30 were a put of the same value, the key would be written since.
struct KeyTimeline: Sendable {
  private enum Kind: Sendable {
    case write, expiry
    indirect case addition(amount: Int, sum: Int, bounds: CounterBounds, hasTTL: Bool)

    var isAddition: Bool { if case .addition = self { true } else { false } }
    var isExpiry: Bool { if case .expiry = self { true } else { false } }
  }

  private struct Change: Sendable {
    let index: LogIndex
    let kind: Kind
    let isSelected: Bool
    let setsExpiry: Bool
    /// The entry before it, if it is selected.
    var before: MetadataEntry?
    /// Of the entry before it.
    let fingerprint: Fingerprint
    let claim: Claim?
  }

  /// What an earlier undo has taken back of this key.
  final class Claim: Sendable {
    /// In descending order.
    fileprivate let places: [Int]
    /// Whether it has put an old value back. Otherwise it has subtracted.
    fileprivate let replaces: Bool

    fileprivate init(places: [Int], replaces: Bool) {
      self.places = places
      self.replaces = replaces
    }
  }

  /// What taking back some changes does to the key.
  struct Reversal: Sendable {
    /// The place of the change before which `restored` was; nil if `additions` are enough.
    fileprivate var start: Int?
    fileprivate var places: [Int] = []
    /// What it puts, before `additions`; nil for a deletion.
    var restored: MetadataEntry?
    /// The entries whose puts and deletions it takes back.
    var writes: [LogIndex] = []
    /// The amounts that were added.
    var additions: [(entry: LogIndex, amount: Int)] = []
    /// The one of `additions` that has given the key an expiry which no other addition asks for.
    var expiringAddition: LogIndex?
    /// The entries whose additions `restored` takes back.
    var replacedAdditions: [LogIndex] = []
    /// The strictest bounds of the additions that have come later.
    var bounds = CounterBounds()
    /// The selected entries under a later change.
    var covered: [LogIndex] = []
    /// Each earlier undo whose addition it takes back, with the entries which that had taken back.
    var pairs: [(LogIndex, LogIndex)] = []

    /// Whether a put or a deletion is needed.
    var replaces: Bool { start != nil }
    var addedEntries: [LogIndex] { replacedAdditions + additions.map(\.entry) }
    var entries: [LogIndex] { writes + addedEntries }
    var sumOfAdditions: Int128 { additions.reduce(0) { $0 + Int128($1.amount) } }
  }

  private var changes: [Change] = []
  /// The entries that may have changed the key before its first selected change.
  var earlierEntries: [LogIndex] = []
  /// The entry at the end of the log; nil if the key is gone.
  private(set) var last: MetadataEntry?

  /// The entries in this range that have changed the key. A counter may have millions outside it.
  func indexes(in range: ClosedRange<LogIndex>) -> [LogIndex] {
    let own = changes[firstPlace(from: range.lowerBound)...].lazy.map(\.index)
    return earlierEntries.filter(range.contains) + own.prefix { $0 <= range.upperBound }
  }

  private func firstPlace(from index: LogIndex) -> Int {
    var (low, high) = (0, changes.count)
    while low < high {
      let middle = (low + high) / 2
      if changes[middle].index < index { low = middle + 1 } else { high = middle }
    }
    return low
  }

  /// - Parameter claim: What the entry takes back, if it counts as an undo.
  mutating func add(_ edit: KeyEdit, at index: LogIndex, isSelected: Bool, claim: Claim? = nil) {
    let expiry = edit.new?.expiry?.forCopy
    var change = Change(
      index: index, kind: Self.kind(of: edit), isSelected: isSelected,
      setsExpiry: expiry != nil && expiry != edit.old?.expiry?.forCopy,
      before: isSelected ? edit.old : nil, fingerprint: Fingerprint(of: edit.old), claim: claim)
    // Selected puts in a row go back together, so one old value is enough for all of them.
    if isSelected, claim == nil, case .write = change.kind, let previous = changes.last,
      previous.isSelected, previous.claim == nil, case .write = previous.kind
    {
      change.before = previous.before
    }
    changes.append(change)
    last = edit.new
  }

  /// Adds the expiry that the log does not have yet, if the key is gone and was overdue.
  mutating func catchUp(with present: MetadataEntry?, of key: MetadataKey, now: WallTime) {
    guard present == nil, let last, let deadline = last.expiry?.deadline, deadline <= now else {
      return
    }
    let command = Command.expireMetadata(key.bytes, in: key.database, since: last.index)
    let expiry = KeyEdit(key: key, old: last, new: nil, commands: [command])
    add(expiry, at: LogIndex(.max), isSelected: false)
  }

  private static func kind(of edit: KeyEdit) -> Kind {
    guard edit.kind != .expired else { return .expiry }
    var (amount, bounds, hasTTL) = (0, CounterBounds(), false)
    for command in edit.commands {
      guard case .writes(.add(let addition)) = command.keys else { return .write }
      let sum = amount.addingReportingOverflow(addition.amount)
      guard !sum.overflow else { return .write }
      amount = sum.partialValue
      bounds.narrow(to: CounterBounds(least: addition.least, most: addition.most))
      hasTTL = hasTTL || addition.expiry != nil
    }
    guard !edit.commands.isEmpty, let sum = edit.new.flatMap({ Int(json: $0.value) }) else {
      return .write
    }
    return .addition(amount: amount, sum: sum, bounds: bounds, hasTTL: hasTTL)
  }
}

// MARK: - Reversing

extension KeyTimeline {
  /// - Parameter spared: Entries whose additions stay.
  func reversal(sparing spared: Set<LogIndex> = []) -> Reversal {
    reversal(from: 0) { $0.isSelected && !($0.kind.isAddition && spared.contains($0.index)) }
  }

  /// Goes from the last change back to the one at this place.
  private func reversal(from first: Int, of isChosen: (Change) -> Bool) -> Reversal {
    var reversal = Reversal()
    var undone = Set<Int>()
    var later = LaterBounds()
    var keepsExpiry = false
    // No put from these places on can be taken back, and no addition.
    var barrier = (writes: changes.count, additions: changes.count)
    for place in (first..<changes.count).reversed() where !undone.contains(place) {
      let change = changes[place]
      let isLast = place < barrier.writes
      if isChosen(change) {
        if change.kind.isAddition ? place < barrier.additions : isLast {
          reverse(at: place, in: &reversal, isLast: isLast, keepsExpiry: keepsExpiry, later.bounds)
          continue
        }
        reversal.covered.append(change.index)
      } else if isLast, change.kind.isExpiry, isExpiry(at: place, setBy: isChosen, undone: undone) {
        reversal.places.append(place)
        continue
      }
      if let claim = change.claim, let start = claim.places.last {
        undone.formUnion(claim.places)
        barrier.writes = min(barrier.writes, start)
        if claim.replaces { barrier.additions = min(barrier.additions, start) }
      } else if case .addition(let amount, let sum, let bounds, let hasTTL) = change.kind {
        barrier.writes = 0
        later.addEarlier(amount: amount, sum: sum, bounds)
        keepsExpiry = keepsExpiry || hasTTL
      } else {
        barrier = (0, 0)
      }
    }
    return reversal
  }

  /// - Parameter isLast: Whether nothing stays after it.
  private func reverse(
    at place: Int, in reversal: inout Reversal, isLast: Bool, keepsExpiry: Bool,
    _ bounds: CounterBounds
  ) {
    let change = changes[place]
    reversal.places.append(place)
    if case .addition(let amount, _, _, _) = change.kind {
      reversal.pairs += (change.claim?.places ?? []).map { (change.index, changes[$0].index) }
      reversal.additions.append((change.index, amount))
      reversal.bounds = bounds
      if change.setsExpiry, !keepsExpiry { reversal.expiringAddition = change.index }
      // Only a put can delete the counter that it has created, or remove the expiry that it gave.
      guard isLast, change.fingerprint.value == .absent || change.setsExpiry else { return }
    } else {
      reversal.writes.append(change.index)
    }
    reversal.replacedAdditions += reversal.additions.map(\.entry)
    reversal.additions = []
    reversal.expiringAddition = nil
    reversal.start = place
    reversal.restored = change.before
  }

  /// An expiry belongs to the write that has set it, if only chosen changes stay between the two.
  private func isExpiry(at end: Int, setBy isChosen: (Change) -> Bool, undone: Set<Int>) -> Bool {
    var undone = undone
    var barrier = end
    for place in (0..<end).reversed() where !undone.contains(place) {
      let change = changes[place]
      if isChosen(change), place < barrier {
        if change.setsExpiry { return true }
        continue
      }
      guard let places = change.claim?.places else { return false }
      undone.formUnion(places)
      barrier = min(barrier, places.last ?? barrier)
    }
    return false
  }
}

// MARK: - Earlier undos

extension KeyTimeline {
  /// What an undo of these entries has to take back here; nil if the edit has done something else.
  ///
  /// The entries alone decide which changes those are. Anybody can write the reason of an undo, so
  /// the values are compared too, but they can only disprove it.
  func claim(of entries: UndoneEntries, by edit: KeyEdit) -> Claim? {
    let reversal = reversal(from: firstPlace(from: entries.first)) { entries.contains($0.index) }
    guard !reversal.places.isEmpty else { return nil }
    let base = reversal.start.map { changes[$0].fingerprint } ?? Fingerprint(of: edit.old)
    let result = Fingerprint(of: edit.new)
    if reversal.additions.isEmpty {
      guard result == base else { return nil }
    } else {
      guard case .number(let old) = base.value, case .number(let new) = result.value,
        Int128(old) - reversal.sumOfAdditions == Int128(new)
      else { return nil }
    }
    return Claim(places: reversal.places, replaces: reversal.replaces)
  }

  /// Whether one of these entries is selected, or is an undo that counts.
  func dependsOn(_ entries: UndoneEntries) -> Bool {
    changes[firstPlace(from: entries.first)...].contains {
      ($0.isSelected || $0.claim != nil) && entries.contains($0.index)
    }
  }
}

/// Stands for an entry of a key in comparisons, in a few bytes.
private struct Fingerprint: Equatable, Sendable {
  enum Value: Equatable {
    case absent
    case number(Int)
    case other(hash: Int)
  }

  let value: Value
  private let expiry: Int

  init(of entry: MetadataEntry?) {
    expiry = entry?.expiry?.forCopy.hashValue ?? 0
    guard let json = entry?.value else {
      value = .absent
      return
    }
    var hasher = Hasher()
    json.withUnsafeBytes { hasher.combine(bytes: $0) }
    value = Int(json: json).map(Value.number) ?? .other(hash: hasher.finalize())
  }
}
