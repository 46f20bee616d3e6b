package import AionModel

/// The events of reading a log, in order.
package enum LogEvent: Sendable {
  case segment(name: String, header: SegmentHeader)
  case batch(PayloadHeader, LogBatch)
  case seal(SegmentSeal)
  /// The end of a segment's records. `size` is the size of the file, including preallocated zeros.
  case segmentEnd(offset: ByteCount, size: ByteCount)
  /// The last batch, which a crash left incomplete.
  case torn(TornTail)
}

/// Reads a log from its files in constant memory. Takes no lock and changes nothing.
///
/// Every record is verified by itself and against the others. A scanner also works beside a running
/// writer.
package struct LogScanner<Directory: LogDirectory> {
  let directory: Directory
  let owner: SegmentHeader.Owner
  let limits: LogLimits
  let decoder: BatchDecoder
  /// The segments still to be read, oldest last.
  var waiting: [SegmentNumber]
  var newest: SegmentNumber?
  /// The older segments that were skipped, oldest first.
  var skipped: [ClosedSegment] = []
  var segment: SegmentScanner<Directory.File>?
  /// The segment whose end was reached last.
  var ended: SegmentScanner<Directory.File>?
  /// The segment that was opened last, if its header is damaged or does not fit.
  var rejected: RejectedSegment<Directory.File>?
  /// The batch that was read last, if its entries are damaged or do not fit.
  var rejectedBatch: RejectedBatch?
  /// The segment that was begun after damage. `next` returns it first.
  var announced: LogEvent?
  var sequence: LogSequence

  /// - Parameters:
  ///   - directory: the data directory.
  ///   - index: entries up to this index are not needed, so segments without later entries are
  ///     skipped.
  package init(
    _ directory: Directory, owner: SegmentHeader.Owner, limits: LogLimits = LogLimits(),
    after index: LogIndex = .zero
  ) throws(LogFault) {
    guard let decoder = BatchDecoder() else {
      throw .file(FileError(.noMemory, .read, path: directory.path))
    }
    self.decoder = decoder
    self.owner = owner
    self.limits = limits
    sequence = LogSequence()
    let numbers: [SegmentNumber]
    do throws(FileError) {
      self.directory = try directory.directory(logDirectoryName, creating: false)
      numbers = try self.directory.names().compactMap(SegmentNumber.init(fileName:)).sorted()
    } catch {
      throw .file(error)
    }
    newest = numbers.last
    waiting = numbers.reversed()
    try dropSegments(before: index)
  }

  /// Whether commands are left out, for a reader that only verifies the log. Commands then come out
  /// empty, and entries with commands appear only at the beginning and the end of a batch. All
  /// entries are verified anyway.
  package var leavesOutCommands: Bool {
    get { decoder.leavesOutCommands }
    nonmutating set { decoder.leavesOutCommands = newValue }
  }

  /// Whether the header of the newest segment was read last and is damaged.
  var isAtLastHeader: Bool { rejected != nil && waiting.isEmpty }

  /// The next event, or nil at the end of the log.
  package mutating func next() throws(LogFault) -> LogEvent? {
    if let event = announced.take() { return event }
    guard segment != nil else { return try beginSegment() }
    switch try nextRecord() {
    case .batch(let header): return try batch(header)
    case .seal(let seal): return .seal(seal)
    case .end: return try endSegment()
    case .torn(let tail):
      ended = segment
      segment = nil
      return .torn(tail)
    }
  }
}

extension LogScanner {
  private mutating func nextRecord() throws(LogFault) -> SegmentScanner<Directory.File>.Record {
    guard let record = try segment?.next() else { return .end }
    return record
  }

  private mutating func batch(_ header: PayloadHeader) throws(LogFault) -> LogEvent {
    guard let scanner = segment else { return .batch(header, LogBatch()) }
    let frame = try scanner.frame(of: header)
    do throws(LogDamage.Finding) {
      let batch = try decoder.decode(frame, header)
      try sequence.accept(header, batch)
      segment?.lastIntact = sequence.last.index
      if rejectedBatch != nil { rejectedBatch = nil }
      return .batch(header, batch)
    } catch {
      rejectedBatch = RejectedBatch(
        header: header, isRepeated: rejectedBatch?.header == header, finding: error)
      throw .damaged(
        LogDamage(
          file: scanner.name, offset: header.offset, after: sequence.last.index, finding: error))
    }
  }

  private mutating func endSegment() throws(LogFault) -> LogEvent? {
    guard let ending = segment else { return nil }
    if !ending.isLast, ending.seal == nil { throw ending.damage(.sealMissing) }
    sequence.end(ending.chain.value)
    ended = ending
    segment = nil
    do throws(FileError) {
      return .segmentEnd(offset: ending.offset, size: try ending.window.file.size())
    } catch {
      throw .file(error)
    }
  }
}
