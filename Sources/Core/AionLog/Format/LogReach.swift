// A record of the file `reach`, 72 bytes (see HeaderFrame for the first 16). Release 0.1.0 ignores
// the file.
//
//   offset  size
//       16     4  format version
//       20     4  flags: 1 the log was closed after it
//       24     8  incarnation of the directory
//       32     8  its generation
//       40     8  number of the newest segment
//       48     8  bytes of that segment that were durable
//       56     8  index of the newest entry
//       64     8  mark of this very file, 0 where the system does not tell it
//
// While the log is written, a second record follows the first. Releases before 0.6.0 ignore it.

package import AionModel
package import AionRaft

/// The end of the log on the disk at the moment this record was written. The log never ends before
/// it again.
///
/// Without this record, a directory that lacks its newest segment or the end of that segment looks
/// intact.
package struct LogReach: Hashable, Sendable {
  package var incarnation: Incarnation
  package var generation: Generation
  package var segment: SegmentNumber
  /// The number of durable bytes in the segment.
  package var offset: ByteCount
  /// The index of the newest entry.
  package var last: LogIndex
  /// Whether the log was closed, so that nothing was written afterwards.
  package var isClosed: Bool
  /// The mark of the file `reach` itself. A copy of the file has another mark.
  package var mark: DirectoryMark?

  package static let fileName = "reach"
  private static let length = 72
  private static let closedFlag: UInt32 = 1
}

extension LogReach {
  func encoded() -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: Self.length)
    bytes.withUnsafeMutableBytes { buffer in
      buffer.store(FormatVersion.current.rawValue, at: 16)
      buffer.store(isClosed ? Self.closedFlag : 0, at: 20)
      buffer.store(incarnation.rawValue, at: 24)
      buffer.store(generation.rawValue, at: 32)
      buffer.store(segment.rawValue, at: 40)
      buffer.store(UInt64(offset.bytes), at: 48)
      buffer.store(last.rawValue, at: 56)
      buffer.store(mark?.rawValue ?? 0, at: 64)
      HeaderFrame.finish(.reach, in: buffer, covered: buffer.count, length: buffer.count)
    }
    return bytes
  }

  init(decoding bytes: UnsafeRawBufferPointer) throws(LogDamage.Finding) {
    try HeaderFrame.verifyVersioned(bytes, kind: .reach, minimum: Self.length)
    for place in [40, 56] {
      let index = LogIndex(bytes.load(UInt64.self, at: place))
      guard index <= .highest else { throw .indexOutOfRange(index) }
    }
    let mark = bytes.load(UInt64.self, at: 64)
    self.init(
      incarnation: Incarnation(bytes.load(UInt64.self, at: 24)),
      generation: Generation(bytes.load(UInt64.self, at: 32)),
      segment: SegmentNumber(rawValue: bytes.load(UInt64.self, at: 40)),
      offset: ByteCount(Int(truncatingIfNeeded: bytes.load(UInt64.self, at: 48))),
      last: LogIndex(bytes.load(UInt64.self, at: 56)),
      isClosed: bytes.load(UInt32.self, at: 20) & Self.closedFlag != 0,
      mark: mark == 0 ? nil : DirectoryMark(mark))
  }

  /// Reads the furthest record that holds for a data directory; nil if there is none yet.
  ///
  /// - Throws: `damaged` if the first record is damaged.
  package static func read(from root: some LogDirectory) throws(LogFault) -> LogReach? {
    let bytes: [UInt8]?
    do throws(LogFault) { bytes = try root.smallFile(fileName) } catch {
      guard case .file(let cause) = error, cause.isUnreadable else { throw error }
      throw damage(.unreadable(cause))
    }
    guard let bytes else { return nil }
    let first = try decode(bytes)
    // The second record is overwritten in place, so a reader or a power cut may find half of it.
    // A copy may have it from a later moment than its segments.
    guard let second = try? decode(Array(bytes.dropFirst(length))), second.continues(first),
      second.isInPlace(in: root)
    else { return first }
    return second
  }

  private static func decode(_ bytes: [UInt8]) throws(LogFault) -> LogReach {
    do throws(LogDamage.Finding) {
      return try bytes.withBytes { (raw) throws(LogDamage.Finding) in try LogReach(decoding: raw) }
    } catch {
      throw damage(error)
    }
  }

  private static func damage(_ finding: LogDamage.Finding) -> LogFault {
    .damaged(LogDamage(file: fileName, offset: .zero, after: .zero, finding: finding))
  }

  private func continues(_ first: LogReach) -> Bool {
    incarnation == first.incarnation && generation == first.generation && mark == first.mark
      && (segment, offset) > (first.segment, first.offset)
  }

  private func isInPlace(in root: some LogDirectory) -> Bool {
    mark != nil && mark == root.mark(of: Self.fileName)
  }

  /// Writes the record atomically. The file contains its own mark.
  func write(to root: some LogDirectory) throws(LogFault) {
    try root.writeAtomically(as: Self.fileName) { mark in
      var marked = self
      marked.mark = mark
      return marked.encoded()
    }
  }

  /// Replaces the first record within its sector, which most file systems do without free space.
  func overwrite(in root: some LogDirectory) throws(FileError) { try write(at: .zero, in: root) }

  /// Writes it as the second record. Any thread may do that: if the log has replaced the file
  /// meanwhile, the record is true all the same.
  package func writeAsSecond(in root: some LogDirectory) throws(FileError) {
    try write(at: ByteCount(Self.length), in: root)
  }

  private func write(at place: ByteCount, in root: some LogDirectory) throws(FileError) {
    let file = try root.open(Self.fileName, for: .updating)
    var marked = self
    marked.mark = root.mark(of: Self.fileName)
    do throws(IncompleteWrite) {
      try marked.encoded().withBytes { (raw) throws(IncompleteWrite) in
        try file.writeAll(raw, at: place)
      }
    } catch {
      throw error.cause
    }
    try file.sync()
  }
}

// MARK: - Judging

extension LogReach {
  /// Whether this record is about the log that belongs to `group`. Once a directory has begun a
  /// recovery, older records do not apply: the loss is already on record.
  package func concerns(_ group: GroupRecord?) -> Bool {
    incarnation == group?.incarnation ?? 0 && generation == group?.generation ?? 0
  }

  /// Whether this file was put back over a newer one, in the folders that the member has written.
  /// This is the only sign of a copy that release 0.2.0 has made, which knows no `PlaceMark`.
  func wasPutBack(in root: some LogDirectory, of group: GroupRecord?) -> Bool {
    guard let group, group.mayHaveVoted, concerns(group), let mark, let place = group.place,
      place == root.mark(of: logDirectoryName), let found = root.mark(of: Self.fileName)
    else { return false }
    return mark != found
  }

  /// Whether a log that ends too early, with the entry `last`, may still be opened. That is so for
  /// a copy of the directory: it lacks the newest segment if its member was running when the copy
  /// was made. A copy without any entry is refused.
  package func mayEndEarly(in root: some LogDirectory, last: LogIndex) -> Bool {
    !isInPlace(in: root) && (last > .zero || self.last == .zero)
  }

  /// Whether a snapshot has everything that the log ever had: its member was alone, and closed the
  /// log at the snapshot's last entry.
  package func isCovered(
    by snapshot: SnapshotMetadata, of own: ReplicaID, in root: some LogDirectory
  ) -> Bool {
    guard isClosed, snapshot.position.index == last, snapshot.membership.members == [own] else {
      return false
    }
    do throws(FileError) { return try !isPassed(in: root) } catch {
      return error.kind == .notFound
    }
  }

  /// Whether the log goes on after this place. Release 0.5.0 left the record as it was on a full
  /// disk, and a copy may have it from an earlier moment.
  private func isPassed(in root: some LogDirectory) throws(FileError) -> Bool {
    let folder = try root.directory(logDirectoryName, creating: false)
    let numbers = try folder.names().compactMap(SegmentNumber.init(fileName:))
    if numbers.contains(where: { $0 > segment }) { return true }
    let file = try folder.open(segment.fileName, for: .reading)
    for start in stride(from: offset.bytes, to: try file.size().bytes, by: Self.portion) {
      do throws(FileError) { if try hasLaterBatch(file, from: start) { return true } } catch {
        guard error.isUnreadable else { throw error }
      }
    }
    return false
  }

  /// An unreadable sector hides about this many bytes.
  private static let portion = 4_096

  /// Junk is no batch, and neither is a sector that was meant for another place.
  private func hasLaterBatch(_ file: some LogFile, from start: Int) throws(FileError) -> Bool {
    var bytes = [UInt8](repeating: 0, count: Self.portion + PayloadHeader.length)
    _ = try bytes.withMutableBytes { (buffer) throws(FileError) in
      try file.readFully(into: buffer, at: ByteCount(start))
    }
    return bytes.withUnsafeBytes { raw in
      guard !raw.isAllZero else { return false }
      return stride(from: 0, to: Self.portion, by: PayloadHeader.unit).contains { place in
        let rest = UnsafeRawBufferPointer(rebasing: raw[place...])
        guard let header = try? PayloadHeader(decoding: rest, .batch) else { return false }
        return header.offset.bytes == start + place && header.firstIndex > last
      }
    }
  }

  /// The indexes of the entries that are missing from a log that ends with the entry `last`.
  package func lost(after last: LogIndex) -> ClosedRange<LogIndex>? {
    last < self.last ? last.next...self.last : nil
  }

  /// The damage of a log that ends in `segment` at `offset` with the entry `last`; nil if nothing
  /// is missing.
  package func missing(
    after end: (segment: SegmentNumber, offset: ByteCount)?, last: LogIndex
  ) -> LogDamage? {
    guard let end, end.segment >= segment else {
      return LogDamage(
        file: logDirectoryName, offset: .zero, after: last,
        finding: .segmentMissing(named: segment.fileName))
    }
    guard end.segment == segment, end.offset < offset else { return nil }
    return LogDamage(
      file: logDirectoryName + "/" + segment.fileName, offset: end.offset, after: last,
      finding: .undecodableRecord(
        reason: Self.endsEarly + "to entry \(self.last) in byte \(offset.bytes)"))
  }

  /// The beginning of the reason if the end of the log is missing. `LogDamage.Finding` is public
  /// and gains no case for it.
  static let endsEarly = "the log ends here, and went on "
}
