import AionLog
import AionModel
import AionRaft

/// Entries that one log has lost and another directory of the cluster still has.
///
/// Raft's log matching: two logs with an entry of the same index and term have the same entries
/// before it. So the other log must have the same entry before the gap, and the same one after it
/// with the same content: a copy that was also started may have continued in the same terms.
/// Entries that the lost ones may have replaced are taken from the other log, too.
struct FilledGap: Sendable {
  /// The lost entries and, before them, those that they may have replaced.
  let range: ClosedRange<LogIndex>
  /// The damage that a reader of the damaged log finds at the gap.
  let damage: LogDamage
  let source: DataDirectory
  /// Nil if the gap begins the log, or if a snapshot includes everything before it.
  private let before: LogPosition?
  private let behind: Entry

  /// Nil if no directory has all the missing entries.
  ///
  /// - Parameter snapshot: The last entry of the newest snapshot.
  /// - Throws: If the system refuses to read a directory. It may have the entries.
  init?(
    _ finding: LogExamination.Finding, in data: DataDirectory, after snapshot: LogIndex,
    from sources: [DataDirectory]
  ) throws {
    guard case .damage(let damage) = finding.cause, !sources.isEmpty,
      let range = Self.range(of: finding, after: snapshot),
      let behind = try finding.next.flatMap({ try Self.entry(at: $0, of: data) })
    else { return nil }
    let last = range.lowerBound.previous
    self.range = range
    self.damage = damage
    self.behind = behind
    if last <= snapshot {
      before = nil
    } else if last == finding.previous.index {
      before = finding.previous
    } else {
      guard let found = try Self.position(of: last, before: damage, in: data) else { return nil }
      before = found
    }
    var failure: (any Error)?
    for source in sources {
      do {
        guard try Self.entries(of: source, from: before, in: range, to: behind) != nil else {
          continue
        }
        self.source = source
        return
      } catch { failure = failure ?? error }
    }
    // Entries are not called lost while a directory that may have them cannot be read.
    if let failure { throw failure }
    return nil
  }

  /// The missing entries, if the entries around them can prove that another log is the same; nil at
  /// the ends of a log.
  static func range(
    of finding: LogExamination.Finding, after snapshot: LogIndex
  ) -> ClosedRange<LogIndex>? {
    let lost = finding.lost(besideSnapshot: snapshot)
    let replaceable = finding.replaceable(besideSnapshot: snapshot)
    guard let next = finding.next?.index, next > snapshot.next,
      lost.map({ $0.upperBound.next == next }) ?? true,
      let first = [lost?.lowerBound, replaceable?.lowerBound].compactMap(\.self).min(),
      finding.previous.index <= snapshot || finding.previous.index.next >= first
    else { return nil }
    return first...next.previous
  }

  /// Nil if the other directory has changed since.
  func entries() throws -> [Entry]? {
    try Self.entries(of: source, from: before, in: range, to: behind)
  }

  /// The position of the entry `index` in the log before the damage.
  private static func position(
    of index: LogIndex, before damage: LogDamage, in data: DataDirectory
  ) throws -> LogPosition? {
    var log = try DataDirectory(path: data.path).log(after: index.previous)
    var found: LogPosition?
    while true {
      do throws(LogFault) {
        guard let event = try log.next() else { return nil }
        guard case .batch(_, let batch) = event else { continue }
        found = batch.entries.first { $0.index == index }?.position ?? found
      } catch {
        guard case .damaged(let place) = error else { throw error }
        if place.file == damage.file, place.offset == damage.offset { return found }
        try log.passDamage()
      }
    }
  }

  private static func entry(
    at position: LogPosition, of data: DataDirectory
  ) throws -> Entry? {
    // The directory is opened anew, because `NextStart` sets damaged files aside in its copy in
    // memory.
    var log = try DataDirectory(path: data.path).log(after: position.index.previous)
    while true {
      do throws(LogFault) {
        guard let event = try log.next() else { return nil }
        guard case .batch(_, let batch) = event,
          let entry = batch.entries.first(where: { $0.position == position })
        else { continue }
        return entry
      } catch {
        guard case .damaged = error else { throw error }
        try log.passDamage()
      }
    }
  }

  private static func entries(
    of source: DataDirectory, from before: LogPosition?, in range: ClosedRange<LogIndex>,
    to behind: Entry
  ) throws -> [Entry]? {
    let start = before?.index ?? range.lowerBound
    var found: [Entry] = []
    // The directory is opened anew, because an open one holds hundreds of segments open, and the
    // process may not have as many for each directory.
    let data = try DataDirectory(path: source.path)
    guard
      var log = try intact({ () throws(LogFault) in try data.log(after: start.previous) })
    else { return nil }
    while let event = try intact({ () throws(LogFault) in try log.next() }) {
      // A snapshot has replaced the earlier entries, which may have been others.
      if case .segment(_, let header) = event, header.startsOver { found.removeAll() }
      guard case .batch(_, let batch) = event, let first = batch.entries.first else { continue }
      while let last = found.last, last.index >= first.index { found.removeLast() }
      for entry in batch.entries where entry.index >= start {
        guard entry.index == found.last?.index.next ?? start, entry.index <= behind.index else {
          return nil
        }
        found.append(entry)
        guard entry.position == behind.position else { continue }
        let isSame = entry == behind && before.map { $0 == found.first?.position } ?? true
        return isSame ? found.filter { range.contains($0.index) } : nil
      }
    }
    return nil
  }

  /// Nil at damage, where it is unknown which entries were overwritten, and where a log is missing.
  private static func intact<Value>(
    _ read: () throws(LogFault) -> Value?
  ) throws(LogFault) -> Value? {
    do throws(LogFault) { return try read() } catch {
      switch error {
      case .damaged: return nil
      case .file(let error) where error.kind == .notFound: return nil
      default: throw error
      }
    }
  }
}
