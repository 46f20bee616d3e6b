import AionLog
import AionModel

/// The end of a log that is no longer there, although the file `reach` says that it was written.
package struct MissingEnd: Sendable {
  /// The place and the lost entries, in words.
  package let words: String
  /// The verdict of `verify`.
  package let verdict: Verdict

  /// Nil if nothing is known to be missing.
  ///
  /// - Parameters:
  ///   - end: The end of the newest segment; nil if there is no segment.
  ///   - last: The last entry of the log.
  init?(of data: DataDirectory, endingAt end: LogEnd.Place?, last: LogIndex) {
    guard let (reach, damage, isCopy) = data.shortfall(endingAt: end, last: last) else {
      // A server always has a segment, except while it recovers from damage that left none.
      guard end == nil, data.group?.recovery == nil else { return nil }
      words = "\(escaped(data.path))/log has no segment: entries may be lost"
      verdict = .damaged
      return
    }
    let covered = (try? SnapshotProof.newestWhole(of: data)) ?? .zero
    let lost = reach.missingEntries(after: max(last, covered))
    words =
      "\(escaped(data.path))/\(damage.place); "
      + (lost.map { "lost: \($0)" } ?? "no entry is lost that the newest snapshot lacks")
    verdict = !isCopy ? .damaged : lost == nil ? .torn : .incomplete
  }

  /// Reads only the newest segment.
  static func find(in data: DataDirectory) throws(LogFault) -> MissingEnd? {
    var stream = try EntryStream(of: data, after: LogIndex(.max), passesDamage: true)
    while try stream.next() != nil {}
    return stream.missingEnd
  }
}

/// The place at which the events of a log have ended so far.
struct LogEnd: Sendable {
  typealias Place = (segment: SegmentNumber, offset: ByteCount)

  private var place: Place?
  private var segment = ""
  /// False inside a segment and after damage, which is reported by itself.
  private var isKnown = true

  mutating func take(_ event: LogEvent) {
    switch event {
    case .segment(let name, _): (segment, isKnown) = (name, false)
    case .segmentEnd(let offset, _): end(segment, at: offset)
    case .torn(let tail): end(tail.file, at: tail.range.lowerBound)
    case .batch, .seal: break
    }
  }

  mutating func noteDamage() { isKnown = false }

  /// Call this after the last event.
  ///
  /// - Parameter last: The last entry of the log.
  func missing(in data: DataDirectory, last: LogIndex) -> MissingEnd? {
    isKnown ? MissingEnd(of: data, endingAt: place, last: last) : nil
  }

  private mutating func end(_ name: String, at offset: ByteCount) {
    place = SegmentNumber(fileName: String(name.dropFirst("log/".count))).map { ($0, offset) }
    isKnown = place != nil
  }
}

extension DataDirectory {
  /// Compares the end of the log with the file `reach`; nil if the log is not shorter.
  ///
  /// A running server only moves the end away from `reach`, which was read before the log.
  func shortfall(
    endingAt end: LogEnd.Place?, last: LogIndex
  ) -> (reach: LogReach, damage: LogDamage, isCopy: Bool)? {
    guard let reach, reach.concerns(group), let damage = reach.missing(after: end, last: last)
    else { return nil }
    return (reach, damage, reach.mayEndEarly(in: files, last: last))
  }

  /// Whether the log is being written, or was not closed.
  var isEndOpen: Bool {
    guard let reach, reach.concerns(group) else { return false }
    return !reach.isClosed
  }

  /// The sentence for an open end without a holder.
  static let unmarkedEnd =
    "unmarked, because the log was not closed: batches cut off the newest segment would leave no "
    + "trace"

  /// The sentence for an open end whose holder is unknown.
  static let unknownEnd =
    "open: a process that cannot be seen from here may be writing it, as in another container. If "
    + "none is, batches cut off the newest segment would leave no trace"
}
