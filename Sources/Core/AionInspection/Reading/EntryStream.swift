import AionCluster
package import AionLog
package import AionModel
package import AionRaft

/// The fate of an entry, as far as the files say.
package enum Fate: Hashable, Sendable {
  /// A majority has the entry.
  case committed
  /// A later leader has replaced the entry.
  case overwritten
  /// The log ends before it says.
  case unknown

  /// Begins a line about an entry whose fate is unknown.
  static let unknownWords = "not known to be committed: "
}

/// The entries of a log in the order of writing, each with its fate.
///
/// Entries are held back until a later batch says that they are committed.
package struct EntryStream {
  /// Consecutive entries with the same fate.
  package struct Run: Sendable {
    package var entries: ArraySlice<Entry>
    package var fate: Fate
  }

  private let data: DataDirectory
  private var log: LogReader
  private var held: [Run] = []
  private var committed = LogIndex.zero
  private var last = LogIndex.zero
  private let end: LogIndex
  private let passesDamage: Bool
  private let isAlone: Bool
  private var name = ""
  /// Nil once the end has been judged. Later ends are further from `reach`.
  private var logEnd: LogEnd? = LogEnd()

  private var passed = PassedDamages()
  /// The damaged places that were skipped.
  package var damages: [LogDamage] { passed.damages }
  /// The places where an old segment lies next to newer ones, and a snapshot includes the entries
  /// between them.
  package var leftovers: [LogDamage] { passed.leftovers }
  /// The last batch if it is incomplete.
  package private(set) var tail: TornTail?
  /// The lost end of the log, once reading has come to it while requested entries are missing.
  package private(set) var missingEnd: MissingEnd?
  /// The newest damaged place that was skipped.
  private(set) var lastDamage: LogDamage?
  /// The last entry that the skipped places may have had or replaced; nil if there are none.
  private(set) var damagedThrough: LogIndex?
  /// Whether nothing tells yet how many entries are lost at `lastDamage`.
  private(set) var endsAtDamage = false
  /// The creation time of the newest segment.
  package private(set) var segmentTime = WallTime.epoch
  /// The index before the first entry that was read.
  package private(set) var base: LogIndex?

  /// - Parameters:
  ///   - index: Entries up to this index are not needed, but some may be returned.
  ///   - end: Reading ends once the fate of all entries up to this index is known.
  ///   - passesDamage: Whether to continue after damage. Entries may then be missing.
  package init(
    of data: DataDirectory, after index: LogIndex = .zero, through end: LogIndex = LogIndex(.max),
    passesDamage: Bool = false
  ) throws(LogFault) {
    self.data = data
    self.passesDamage = passesDamage
    self.end = end
    isAlone = data.isAlone
    log = try data.log(after: index)
  }

  /// The next entries; nil at the end of the log.
  ///
  /// - Parameter holdsUndecided: Whether to hold back entries until the log says whether they were
  ///   committed or overwritten.
  package mutating func next(holdsUndecided: Bool = false) throws(LogFault) -> Run? {
    while true {
      if let run = takeDecided() { return run }
      guard committed < end, tail == nil, let event = try nextEvent() else {
        if committed < end { judgeEnd() }
        return holdsUndecided && !isAlone ? nil : takeHeld()
      }
      take(event)
    }
  }

  private mutating func nextEvent() throws(LogFault) -> LogEvent? {
    while true {
      do throws(LogFault) { return try log.next() } catch {
        guard passesDamage, !passed.isFull, case .damaged(let damage) = error else { throw error }
        passed.add(damage)
        logEnd?.noteDamage()
        (lastDamage, endsAtDamage) = (damage, true)
        damagedThrough = max(damagedThrough ?? .zero, last)
        try log.passDamage()
      }
    }
  }

  private mutating func judgeEnd() {
    guard let reached = logEnd.take(), last < end else { return }
    missingEnd = reached.missing(in: data, last: last)
  }

  /// Whether entries are held back.
  var isHolding: Bool { !held.isEmpty }

  /// Whether the fate of every requested entry is known.
  var isComplete: Bool { committed >= end }

  /// Continues with what a running server has written since `next` returned nil.
  package mutating func resume() throws(LogFault) {
    tail = nil
    try log.resume()
  }

  private mutating func take(_ event: LogEvent) {
    logEnd?.take(event)
    switch event {
    case .segment(let name, let header):
      base = base ?? header.base.index
      passed.segmentBegins(after: header.base.index, of: data)
      self.name = String(name.dropFirst("log/".count))
      segmentTime = header.createdAt
      // The snapshot has replaced the entries that were not committed here.
      if header.startsOver { overwrite(from: committed.next) }
      // A damaged batch has replaced what lies after the entry with which the segment begins.
      if header.base.index < last { overwrite(from: header.base.index.next) }
      committed = max(committed, header.hardState.commit)
      last = header.base.index
      // The substitute for a damaged header has no term.
      if header.hardState.term > .zero { endDamage(after: last) }
    case .batch(_, let batch):
      if let first = batch.entries.first, let newest = batch.entries.last {
        if first.index <= last { overwrite(from: first.index) }
        endDamage(after: first.index.previous)
        held.append(Run(entries: batch.entries[...], fate: .unknown))
        last = newest.index
      }
      committed = max(committed, batch.hardState?.commit ?? .zero)
    case .segmentEnd: data.release(segment: name)
    case .torn(let tail): self.tail = tail
    case .seal: break
    }
  }

  private mutating func endDamage(after index: LogIndex) {
    guard endsAtDamage else { return }
    endsAtDamage = false
    damagedThrough = max(damagedThrough ?? .zero, index)
  }

  private mutating func overwrite(from index: LogIndex) {
    held = held.flatMap { run -> [Run] in
      guard run.fate == .unknown, let newest = run.entries.last, newest.index >= index else {
        return [run]
      }
      let kept = run.entries.prefix { $0.index < index }
      let lost = Run(entries: run.entries.dropFirst(kept.count), fate: .overwritten)
      return kept.isEmpty ? [lost] : [Run(entries: kept, fate: .unknown), lost]
    }
  }

  private mutating func takeDecided() -> Run? {
    guard var first = held.first else { return nil }
    if first.fate == .unknown {
      guard let oldest = first.entries.first, oldest.index <= committed else { return nil }
      first.fate = .committed
      if let newest = first.entries.last, newest.index > committed {
        let count = Int(committed.rawValue - oldest.index.rawValue) + 1
        held[0].entries = first.entries.dropFirst(count)
        first.entries = first.entries.prefix(count)
        return first
      }
    }
    held.removeFirst()
    return first
  }

  private mutating func takeHeld() -> Run? {
    guard !held.isEmpty else { return nil }
    var run = held.removeFirst()
    // Without other members, no entry can be replaced.
    if run.fate == .unknown, isAlone { run.fate = .committed }
    return run
  }
}

extension DataDirectory {
  /// Closes a segment that was read to its end.
  func release(segment name: String) {
    (try? files.directory("log", creating: false))?.release(name)
  }
}
