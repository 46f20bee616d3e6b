import AionModel
import AionRaft

/// Checks records and segments against those before them.
struct LogSequence: Hashable, Sendable {
  /// The position of the newest entry so far.
  private(set) var last = LogPosition.zero
  private(set) var hardState = HardState()
  /// The position of the entry before the first segment that was read.
  private(set) var base = LogPosition.zero
  /// Whether segments before the first one were skipped or removed. Later segments may have
  /// overwritten uncommitted entries of theirs.
  private var reachesBack = false
  private var current: SegmentNumber?
  private var chain: UInt32 = 0
  /// Whether earlier records are damaged. The next record is then accepted without a check against
  /// them.
  private var isBroken = false

  var isAtStart: Bool { current == nil }

  mutating func begin(_ header: SegmentHeader) throws(LogDamage.Finding) {
    if let current {
      guard header.previous == current else {
        throw .segmentMissing(named: header.previous?.fileName ?? "an older")
      }
      guard isBroken || header.chain == chain else {
        throw .chainBroken(stored: header.chain, computed: chain)
      }
      guard isBroken || header.startsOver || header.base == last else {
        throw .indexGap(expected: last.index.next, found: header.base.index.next)
      }
    }
    if current == nil || header.startsOver {
      base = header.base
      reachesBack = !header.startsOver
    }
    current = header.number
    last = header.base
    hardState = header.hardState
    isBroken = false
  }

  mutating func end(_ chain: UInt32) { self.chain = chain }

  /// Begins a segment that does not fit the records before it.
  mutating func begin(anyway header: SegmentHeader) {
    current = nil
    // This cannot fail: without an earlier segment, there is nothing that the header could
    // contradict.
    try? begin(header)
  }

  /// Skips a segment that cannot be read at all.
  mutating func pass(_ number: SegmentNumber) {
    current = number
    isBroken = true
  }

  /// Notes that the next record cannot be checked against the ones before it.
  mutating func breakOff() { isBroken = true }

  private mutating func adopt(_ header: PayloadHeader) {
    last = LogPosition(term: .zero, index: header.firstIndex.previous)
    hardState = HardState()
    reachesBack = true
    isBroken = false
  }

  mutating func accept(
    _ header: PayloadHeader, _ batch: LogBatch
  ) throws(LogDamage.Finding) {
    if isBroken { adopt(header) }
    if let first = batch.entries.first, let final = batch.entries.last {
      guard first.index <= last.index.next, first.index > base.index || reachesBack else {
        throw .indexGap(expected: last.index.next, found: first.index)
      }
      guard first.index > hardState.commit else {
        throw .overwritesCommitted(index: first.index, commit: hardState.commit)
      }
      try checkTerms(batch.entries)
      last = final.position
    }
    if batch.entries.isEmpty, header.firstIndex != last.index.next {
      throw .indexGap(expected: last.index.next, found: header.firstIndex)
    }
    guard let new = batch.hardState else { return }
    guard new.term >= hardState.term else {
      throw .termWentBack(from: hardState.term, to: new.term)
    }
    guard new.commit <= last.index else {
      throw .commitBeyondEnd(commit: new.commit, last: last.index)
    }
    hardState = new
  }

  private func checkTerms(_ entries: [Entry]) throws(LogDamage.Finding) {
    // The term before an overwritten entry is unknown here. It may be lower than the term of
    // `last`.
    var term = entries.first.map { $0.index > last.index ? last.term : $0.term } ?? last.term
    for entry in entries {
      guard entry.term >= term else { throw .termWentBack(from: term, to: entry.term) }
      term = entry.term
    }
  }
}
