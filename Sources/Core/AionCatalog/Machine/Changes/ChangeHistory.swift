package import AionModel

/// The latest changes, for subscribers that have fallen behind.
///
/// Both the number of commands and their size are limited. The oldest changes are dropped first.
package struct ChangeHistory: Sendable {
  private struct Slot: Sendable {
    var index = LogIndex.zero
    var proposedAt = WallTime.epoch
    var commandCount = 0
    var encodedSize = ByteCount.zero
    var content = Content.none
    var summary = KeptSummary.whole(.nothing)
  }

  /// Short, because every write fills a slot that has left the processor's cache. An offset says
  /// where the batch is in `batches`.
  private enum Content: Sendable {
    case none
    /// One command has changed something, and has the outcome `done`: most changes.
    case done(offset: Int, CatalogVersion, PlacementEpoch)
    indirect case encoded(offset: Int, BatchOutcome)
    indirect case decoded(Change)
  }

  /// The history has all changes from this index on.
  package private(set) var start: LogIndex
  /// The number of changes that are kept.
  package private(set) var count = 0
  /// A ring whose size is a power of two. The oldest change is at `head`.
  private var slots = [Slot()]
  private var head = 0
  private var batches = ByteRing()
  /// The index of the newest change, also if it was dropped.
  private var last: LogIndex
  private var commandCount = 0
  private var size = ByteCount.zero
  private var summarySize = ByteCount.zero
  private let limit: Int
  private let sizeLimit: ByteCount

  /// Summaries may take this many times `sizeLimit`. Only commands that change many records each
  /// get there first.
  private static var summaryFactor: Int { 4 }

  /// - Parameters:
  ///   - index: The last index that the state includes. The history begins with the one after it.
  ///   - limit: The maximum number of commands.
  ///   - size: The maximum total size when encoded. The newest change is always kept.
  package init(
    after index: LogIndex, limit: Int = 65_536, size: ByteCount = .mebibytes(16)
  ) {
    start = index.next
    last = index
    self.limit = limit
    sizeLimit = size
  }

  /// Appends a change, and drops the oldest ones if a limit is exceeded.
  ///
  /// - Parameter encodedSize: The encoded size of the change's batch.
  /// - Precondition: The change's index is above the indexes of all earlier changes.
  package mutating func append(_ change: consuming Change, encodedSize: ByteCount = .zero) {
    let (index, commands) = (change.index, change.batch.commands.count)
    let summary = change.summary
    guard makeRoom(at: index, commands: commands, size: encodedSize, summary.size) else { return }
    slots[slot(at: count)] = Slot(
      index: index, proposedAt: change.proposedAt, commandCount: commands, encodedSize: encodedSize,
      content: .decoded(change), summary: .whole(summary))
    count += 1
  }

  /// Appends a change like `append(_:encodedSize:)`, but keeps only the bytes of its batch. That
  /// takes less memory, and each reader decodes them.
  package mutating func append(
    _ change: UnsafePointer<Change>, as encodedBatch: [UInt8], proposedAt: WallTime
  ) {
    let (index, commands) = (change.pointee.index, change.pointee.batch.commands.count)
    let size = ByteCount(encodedBatch.count)
    let summary = KeptSummary(change.pointee.summary, of: encodedBatch)
    guard makeRoom(at: index, commands: commands, size: size, summary.size) else { return }
    let offset = batches.append(encodedBatch)
    let content: Content =
      if case .success(let applied) = change.pointee.outcome, applied.isPlain(at: index) {
        .done(offset: offset, applied.catalogVersion, applied.placementEpoch)
      } else {
        .encoded(offset: offset, change.pointee.outcome)
      }
    slots[slot(at: count)] = Slot(
      index: index, proposedAt: proposedAt, commandCount: commands, encodedSize: size,
      content: content, summary: summary)
    count += 1
  }

  /// Puts older changes before these, as far as the limits allow.
  ///
  /// - Precondition: No change is missing between the two.
  package mutating func prepend(_ earlier: consuming ChangeHistory) {
    for place in 0..<count {
      var own = slots[slot(at: place)]
      guard
        earlier.makeRoom(
          at: own.index, commands: own.commandCount, size: own.encodedSize, own.summary.size)
      else { continue }
      let length = own.encodedSize.bytes
      switch own.content {
      case .none, .decoded: break
      case .done(let offset, let version, let epoch):
        let moved = earlier.batches.append(batches[offset..<offset + length])
        own.content = .done(offset: moved, version, epoch)
      case .encoded(let offset, let outcome):
        let moved = earlier.batches.append(batches[offset..<offset + length])
        own.content = .encoded(offset: moved, outcome)
      }
      earlier.slots[earlier.slot(at: earlier.count)] = own
      earlier.count += 1
    }
    self = earlier
  }

  /// Drops the changes up to `index`.
  package mutating func drop(through index: LogIndex) {
    while count > 0, slots[head].index <= index { dropOldest() }
  }

  /// The first changes at `index` and after it, at most `limit`.
  ///
  /// - Throws: `compacted` if some of them may be dropped already.
  package func changes(
    from index: LogIndex, limit: Int = .max
  ) throws(ClusterError) -> ArraySlice<Change> {
    try kept(from: index, limit: limit).decoded()[...]
  }

  /// The summaries of the same changes, with the encoded sizes of their batches.
  package func summaries(
    from index: LogIndex, limit: Int
  ) throws(ClusterError) -> [(index: LogIndex, summary: ChangeSummary, size: ByteCount)] {
    try places(from: index).prefix(limit).map {
      (slots[slot(at: $0)].index, summary(in: slots[slot(at: $0)]), slots[slot(at: $0)].encodedSize)
    }
  }

  /// The same as `changes` without decoding, which can then be done outside of a lock.
  package func kept(from index: LogIndex, limit: Int) throws(ClusterError) -> [KeptChange] {
    // A copy: a slice would share the ring, and the next change would have to copy all of it.
    try places(from: index).prefix(limit).map { kept(in: slots[slot(at: $0)]) }
  }

  private func places(from index: LogIndex) throws(ClusterError) -> Range<Int> {
    guard index >= start else { throw .compacted(asked: index, oldest: start) }
    return place(of: index)..<count
  }

  private func kept(in slot: Slot) -> KeptChange {
    func encoded(_ offset: Int, _ outcome: BatchOutcome) -> KeptChange {
      let change = Change(
        at: slot.index, batch: CommandBatch([]), outcome: outcome, proposedAt: slot.proposedAt,
        summary: summary(in: slot))
      let bytes = batches[offset..<offset + slot.encodedSize.bytes]
      return KeptChange(change: change, encodedBatch: bytes, size: slot.encodedSize)
    }
    switch slot.content {
    case .none: preconditionFailure("the change at \(slot.index) was dropped")
    case .done(let offset, let version, let epoch):
      let applied = Applied(
        index: slot.index, catalogVersion: version, placementEpoch: epoch, outcomes: [.done],
        hasChanges: true)
      return encoded(offset, .success(applied))
    case .encoded(let offset, let outcome): return encoded(offset, outcome)
    case .decoded(let change):
      return KeptChange(change: change, encodedBatch: nil, size: slot.encodedSize)
    }
  }

  private func summary(in slot: Slot) -> ChangeSummary {
    switch slot.content {
    case .none: preconditionFailure("the change at \(slot.index) was dropped")
    case .done(let offset, _, _), .encoded(let offset, _):
      slot.summary.summary(at: offset, in: batches)
    case .decoded(let change): change.summary
    }
  }

  private func slot(at place: Int) -> Int { (head + place) & (slots.count - 1) }

  /// Counts a new change, and drops old ones for it.
  ///
  /// - Returns: false if the change alone has more commands than the limit, and is dropped too.
  private mutating func makeRoom(
    at index: LogIndex, commands: Int, size added: ByteCount, _ summary: ByteCount
  ) -> Bool {
    precondition(index > last, "change \(index) after \(last)")
    last = index
    while count > 0,
      commandCount + commands > limit || size + added > sizeLimit
        || (summarySize + summary).bytes / Self.summaryFactor > sizeLimit.bytes
    { dropOldest() }
    guard commands <= limit else {
      start = index.next
      return false
    }
    commandCount += commands
    size += added
    summarySize += summary
    if count == slots.count { grow() }
    return true
  }

  private mutating func dropOldest() {
    switch slots[head].content {
    case .done, .encoded: batches.dropFirst(slots[head].encodedSize.bytes)
    case .decoded: break
    case .none: preconditionFailure("no change at \(head)")
    }
    slots[head].content = .none
    summarySize -= exchange(&slots[head].summary, with: .whole(.nothing)).size
    commandCount -= slots[head].commandCount
    size -= slots[head].encodedSize
    start = slots[head].index.next
    head = slot(at: 1)
    count -= 1
  }

  private mutating func grow() {
    // In place, so that the slots are moved, and their references are not counted.
    let old = slots.count
    slots += repeatElement(Slot(), count: old)
    for place in 0..<head { slots.swapAt(place, old + place) }
  }

  /// The number of kept changes before `index`.
  private func place(of index: LogIndex) -> Int {
    var low = 0
    var high = count
    while low < high {
      let middle = (low + high) / 2
      if slots[slot(at: middle)].index < index { low = middle + 1 } else { high = middle }
    }
    return low
  }
}

extension Applied {
  /// Whether only its two versions tell it from the outcome of most changes.
  fileprivate func isPlain(at index: LogIndex) -> Bool {
    guard self.index == index, hasChanges, outcomes.count == 1, case .done = outcomes[0] else {
      return false
    }
    return true
  }
}
