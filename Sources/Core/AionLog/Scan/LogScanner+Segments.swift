import AionModel

package let logDirectoryName = "log"

extension LogScanner {
  /// Opens the next segment and checks its header against the segment before it.
  mutating func beginSegment() throws(LogFault) -> LogEvent? {
    guard let number = waiting.popLast() else { return nil }
    let name = logDirectoryName + "/" + number.fileName
    let file: Directory.File
    do throws(FileError) {
      file = try directory.open(number.fileName, for: .reading)
    } catch {
      // A running writer may remove its oldest segments while they are read.
      if error.kind == .notFound, sequence.isAtStart { return try beginSegment() }
      throw .file(error)
    }
    if number == newest, let tail = try emptySegment(file, name) { return .torn(tail) }
    var scanner = try openSegment(number, file, name)
    do throws(LogDamage.Finding) {
      try check(scanner.header, named: number)
      rejected = RejectedSegment(number: number, file: file, scanner: scanner)
      try sequence.begin(scanner.header)
      rejected = nil
    } catch {
      throw .damaged(
        LogDamage(file: name, offset: .zero, after: sequence.last.index, finding: error))
    }
    scanner.lastIntact = sequence.last.index
    segment = scanner
    return .segment(name: name, header: scanner.header)
  }

  private mutating func openSegment(
    _ number: SegmentNumber, _ file: Directory.File, _ name: String
  ) throws(LogFault) -> SegmentScanner<Directory.File> {
    do throws(LogFault) {
      return try SegmentScanner(
        file, name: name, isLast: number == newest, limits: limits, after: sequence.last.index)
    } catch {
      if case .damaged(let damage) = error, !damage.finding.isForeign {
        rejected = RejectedSegment(number: number, file: file)
      }
      throw error
    }
  }

  private func check(
    _ header: SegmentHeader, named number: SegmentNumber
  ) throws(LogDamage.Finding) {
    guard header.identity.cluster == owner.cluster else {
      throw .foreignCluster(found: header.identity.cluster, expected: owner.cluster)
    }
    guard header.identity.replica == owner.replica else {
      throw .foreignReplica(found: header.identity.replica, expected: owner.replica)
    }
    guard header.number == number else { throw .misnamed(written: header.number.fileName) }
  }

  /// Recognizes a last segment that is empty or all zeros: nothing was ever written to it.
  private func emptySegment(
    _ file: Directory.File, _ name: String
  ) throws(LogFault) -> TornTail? {
    let window = FileWindow(file)
    do throws(FileError) {
      var position = ByteCount.zero
      while true {
        // No more than the header needs: the disk may have lost something after it.
        let portion = try window.bytes(at: position, count: HeaderFrame.maximumVersionedLength)
        if portion.isEmpty { break }
        guard portion.isAllZero else { return nil }
        position += ByteCount(portion.count)
      }
    } catch {
      throw LogFault(reading: name, after: sequence.last.index, error)
    }
    return TornTail(
      file: name, range: .zero ..< .zero, after: sequence.last.index, finding: .unfinished)
  }

  /// Skips the oldest segments if a later one begins at or before `index` + 1.
  ///
  /// The snapshot that ends at `index` then includes all their entries.
  mutating func dropSegments(before index: LogIndex) throws(LogFault) {
    guard index > .zero else { return }
    var newer: SegmentHeader?
    for place in waiting.indices {
      if let newer, newer.base.index <= index {
        skip(waiting[place...], before: newer)
        return
      }
      guard let header = try? header(of: waiting[place]) else { return }
      newer = header
    }
  }

  /// Records the skipped segments without reading them. Their last entries follow from the header
  /// of the first segment that is read, and from the numbers of the others: a segment's number is
  /// higher than the index of any entry before it.
  private mutating func skip(_ older: ArraySlice<SegmentNumber>, before newer: SegmentHeader) {
    var last = newer.base
    let newestFirst = older.map { number in
      defer { last.index = min(last.index, LogIndex(number.rawValue - 1)) }
      return ClosedSegment(number: number, last: last, chain: newer.chain)
    }
    skipped = newestFirst.reversed()
    waiting.removeSubrange(older.startIndex...)
  }

  private func header(of number: SegmentNumber) throws(LogFault) -> SegmentHeader {
    let file: Directory.File
    do throws(FileError) {
      file = try directory.open(number.fileName, for: .reading)
    } catch {
      throw .file(error)
    }
    let window = FileWindow(file, readSize: .kibibytes(4))
    return try SegmentScanner.readHeader(window, name: number.fileName).0
  }
}
