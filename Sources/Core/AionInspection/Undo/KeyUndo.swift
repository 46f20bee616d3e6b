import AionCatalog
import AionModel

/// What an undo does with one key, judged by its timeline and its present entry.
struct KeyUndo: Sendable {
  enum Step: Sendable {
    /// All its selected changes are taken back already.
    case none
    /// Puts this entry; nil deletes the key.
    case restore(MetadataEntry?)
    /// Subtracts the amounts of `reversal.additions`.
    case subtract
    case skip(UndoPlan.Reason)
  }

  let key: MetadataKey
  let present: MetadataEntry?
  private(set) var timeline: KeyTimeline
  private(set) var reversal = KeyTimeline.Reversal()
  private(set) var step = Step.none

  init(of key: MetadataKey, _ timeline: KeyTimeline, present: MetadataEntry?, now: WallTime) {
    self.key = key
    self.present = present
    self.timeline = timeline
    self.timeline.catchUp(with: present, of: key, now: now)
    judge(sparing: [], now: now)
  }

  var isSkipped: Bool { if case .skip = step { true } else { false } }

  /// Whether the step leaves another value or expiry.
  var changesEntry: Bool {
    guard case .restore(let entry) = step else { return false }
    return !Self.isAlike(entry, present)
  }

  /// The selected entries whose changes of this key stay. A key that is gone, and would be gone
  /// without them too, lacks nothing.
  var left: [LogIndex] {
    guard case .skip(let reason) = step, reason == .writtenSince || present != nil else {
      return reversal.covered
    }
    return reversal.covered + reversal.entries
  }

  /// Leaves the additions of these entries alone.
  mutating func spare(_ entries: Set<LogIndex>, now: WallTime) {
    guard !isSkipped, reversal.addedEntries.contains(where: entries.contains) else { return }
    judge(sparing: entries, now: now)
    if case .none = step { step = .skip(.transactionSkipped) }
  }

  private mutating func judge(sparing entries: Set<LogIndex>, now: WallTime) {
    reversal = timeline.reversal(sparing: entries)
    guard reversal.replaces || !reversal.additions.isEmpty else {
      return step = reversal.covered.isEmpty ? .none : .skip(.writtenSince)
    }
    step = reversal.replaces ? replacement(now: now) : subtraction()
  }

  private func replacement(now: WallTime) -> Step {
    var entry = reversal.restored
    guard present?.index == timeline.last?.index else { return .skip(.writtenSince) }
    if !reversal.additions.isEmpty {
      guard let sum = difference(from: entry) else { return .skip(.outOfBounds) }
      entry?.value = sum.json
      if reversal.expiringAddition != nil { entry?.expiry = nil }
    }
    guard !Self.isAlike(entry, present) else { return .restore(entry) }
    if entry?.expiry?.needsRenewal == true || present?.expiry?.needsRenewal == true {
      return .skip(.held)
    }
    // A key that exists gets an overdue deadline too, so that the store's clock expires it.
    let isOverdue = present == nil && entry?.expiry?.deadline ?? .last <= now
    return isOverdue ? .skip(.overdue) : .restore(entry)
  }

  /// Others may have added since the end of the log. Another expiry means another counter.
  private func subtraction() -> Step {
    guard let present, Int(json: present.value) != nil, present.expiry == timeline.last?.expiry
    else { return .skip(.writtenSince) }
    return difference(from: present) == nil ? .skip(.outOfBounds) : .subtract
  }

  /// The value without the additions; nil if that would pass a bound, or needs more than 64 bits.
  private func difference(from entry: MetadataEntry?) -> Int? {
    guard let value = entry.flatMap({ Int(json: $0.value) }),
      let amount = Int(exactly: -reversal.sumOfAdditions),
      case (let sum, false) = value.addingReportingOverflow(amount)
    else { return nil }
    return reversal.bounds.allow(amount, leadingTo: sum) ? sum : nil
  }

  private static func isAlike(_ one: MetadataEntry?, _ other: MetadataEntry?) -> Bool {
    one?.value == other?.value && one?.expiry?.forCopy == other?.expiry?.forCopy
  }
}
