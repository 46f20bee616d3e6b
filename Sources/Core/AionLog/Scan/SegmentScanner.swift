import AionModel

/// Reads one segment record by record in constant memory, and verifies every record.
///
/// Recovery and the inspector share this type. An invalid record ends the scan: with an error or,
/// at the end of the last segment, with the finding that a crash left the record incomplete.
struct SegmentScanner<File: LogFile> {
  enum Record {
    case batch(PayloadHeader)
    case seal(SegmentSeal)
    /// The end of the records. The rest of the file, if any, reads as zeros.
    case end
    case torn(TornTail)
  }

  let name: String
  let header: SegmentHeader
  let limits: LogLimits
  /// Whether this is the last segment. A crash tears only the last one.
  var isLast: Bool
  let window: FileWindow<File>

  /// The offset of the next record.
  var offset = SegmentHeader.length
  /// Everything before this offset was synced when the newest batch was written.
  private(set) var syncedOffset = SegmentHeader.length
  var chain: RecordChain
  private(set) var tally = SegmentTally()
  var seal: SegmentSeal?
  /// The newest index that is known to be intact, for damage reports.
  var lastIntact: LogIndex
  /// Whether damaged records before `offset` were skipped. The next record cannot be tied to them
  /// then, and the seal cannot be checked against all records.
  var continuity = Continuity.complete

  enum Continuity { case complete, broken, resumed }

  /// Reads and verifies the header of the segment.
  ///
  /// - Parameter index: The newest index that is known to be intact.
  init(
    _ file: File, name: String, isLast: Bool, limits: LogLimits, after index: LogIndex
  ) throws(LogFault) {
    let window = FileWindow(file)
    let (header, bytes) = try Self.readHeader(window, name: name, after: index)
    self.name = name
    self.isLast = isLast
    self.limits = limits
    self.window = window
    self.header = header
    chain = RecordChain(segmentHeader: bytes, header.chain)
    lastIntact = header.base.index
  }

  static func readHeader(
    _ window: FileWindow<File>, name: String, after index: LogIndex = .zero
  ) throws(LogFault) -> (SegmentHeader, [UInt8]) {
    let length = HeaderFrame.maximumVersionedLength
    let bytes: [UInt8]
    do throws(FileError) {
      bytes = [UInt8](try window.bytes(at: .zero, count: length))
    } catch {
      throw LogFault(reading: name, after: index, error)
    }
    do throws(LogDamage.Finding) {
      return try bytes.withBytes { (raw) throws(LogDamage.Finding) in
        let header = try SegmentHeader(decoding: raw)
        return (header, Array(bytes.prefix(SegmentHeader.length.bytes)))
      }
    } catch {
      throw .damaged(LogDamage(file: name, offset: .zero, after: index, finding: error))
    }
  }
}

// MARK: Records

extension SegmentScanner {
  /// Reads the next record. Verifies it by itself and by the chain.
  ///
  /// A writer may be in the middle of an invalid record, and may finish it while it is judged. So
  /// the last segment is damaged only if two readings in a row find the same damage.
  mutating func next() throws(LogFault) -> Record {
    if let record = try? read() { return record }
    var earlier: [LogFault] = []
    while true {
      window.refresh()
      let failure: RecordFailure
      do throws(RecordFailure) { return try read() } catch { failure = error }
      do throws(LogFault) { return .torn(try judge(failure)) } catch {
        // Another attempt at bytes that the disk has lost may take seconds.
        if case .file = failure { throw error }
        guard isLast, error != earlier.last, earlier.count < Self.verdictLimit else { throw error }
        earlier.append(error)
      }
    }
  }

  /// The maximum number of differing verdicts on one record. A writer may keep changing its bytes.
  private static var verdictLimit: Int { 8 }

  private func judge(_ failure: RecordFailure) throws(LogFault) -> TornTail {
    switch failure {
    case .file(let error): throw LogFault(reading: name, at: offset, after: lastIntact, error)
    case .certain(let finding): throw damage(finding)
    case .finding(let finding, let record): return try judge(finding, record)
    }
  }

  func damage(_ finding: LogDamage.Finding) -> LogFault {
    .damaged(LogDamage(file: name, offset: offset, after: lastIntact, finding: finding))
  }

  private mutating func read() throws(RecordFailure) -> Record {
    var start = try bytes(PayloadHeader.length)
    if start.isEmpty { return .end }
    if seal != nil { return try readAfterSeal() }
    if start.isAllZero {
      if try isZeroToTheEnd(from: offset) { return .end }
      // The window may have moved.
      start = try bytes(PayloadHeader.length)
    }
    return HeaderFrame.kind(of: start) == .seal
      ? .seal(try readSeal()) : .batch(try readBatch(start))
  }

  private mutating func readBatch(
    _ start: UnsafeRawBufferPointer
  ) throws(RecordFailure) -> PayloadHeader {
    let batch: PayloadHeader
    do throws(LogDamage.Finding) {
      batch = try PayloadHeader(decoding: start, .batch)
    } catch {
      throw .finding(error, record: offset..<(offset + ByteCount(PayloadHeader.length)))
    }
    do throws(LogDamage.Finding) {
      try batch.check(
        at: offset, tag: chain.tag, limits: limits, shortestRecord: BatchDecoder.shortestEntry)
    } catch {
      throw .certain(error)
    }
    let place = offset..<(offset + batch.totalLength)
    let record = try bytes(batch.totalLength.bytes)
    guard record.count == batch.totalLength.bytes else {
      throw .finding(.unfinished, record: place)
    }
    let headerLength = PayloadHeader.length + batch.padding
    if continuity == .broken {
      continuity = .resumed
    } else {
      guard UnsafeRawBufferPointer(rebasing: record[PayloadHeader.length..<headerLength]).isAllZero
      else { throw .finding(.nonZeroPadding, record: place) }
      let computed = chain.value(for: UnsafeRawBufferPointer(rebasing: record[headerLength...]))
      guard computed == batch.chain else {
        throw .finding(.payloadChecksum(stored: batch.chain, computed: computed), record: place)
      }
    }
    chain.advance(to: record, batch.chain)
    tally.add(batch)
    offset = place.upperBound
    syncedOffset = batch.syncedOffset
    return batch
  }

  /// The data frame of the batch that `next` has just returned. Valid until the next call.
  func frame(of batch: PayloadHeader) throws(LogFault) -> UnsafeRawBufferPointer {
    do throws(FileError) {
      let frameOffset = batch.offset + batch.totalLength - batch.frameLength
      return try window.bytes(at: frameOffset, count: batch.frameLength.bytes)
    } catch {
      throw LogFault(reading: name, at: batch.offset, after: lastIntact, error)
    }
  }

  private mutating func readSeal() throws(RecordFailure) -> SegmentSeal {
    let expected = tally.seal(at: offset, lastIndex: lastIntact, chain: chain)
    if continuity != .complete { return try readSealAfterDamage() }
    let place = offset..<(offset + expected.length)
    let record = try bytes(expected.length.bytes)
    let found: SegmentSeal
    do throws(LogDamage.Finding) {
      found = try SegmentSeal(decoding: record)
    } catch {
      throw .finding(error, record: place)
    }
    guard found.agrees(with: expected) else { throw .certain(.sealDisagrees) }
    offset += found.length
    seal = found
    return found
  }

  /// Expects the end of the file after the seal. Only a crash before the file was cut leaves zeros
  /// there.
  private func readAfterSeal() throws(RecordFailure) -> Record {
    guard isLast, try isZeroToTheEnd(from: offset) else { throw .certain(.bytesAfterSeal) }
    return .end
  }

  func bytes(_ count: Int) throws(RecordFailure) -> UnsafeRawBufferPointer {
    try bytes(at: offset, count)
  }

  func bytes(at offset: ByteCount, _ count: Int) throws(RecordFailure) -> UnsafeRawBufferPointer {
    do throws(FileError) { return try window.bytes(at: offset, count: count) } catch {
      throw .file(error)
    }
  }

  func isZeroToTheEnd(from offset: ByteCount) throws(RecordFailure) -> Bool {
    var position = offset
    while true {
      let portion = try bytes(at: position, 1 << 16)
      if portion.isEmpty { return true }
      guard portion.isAllZero else { return false }
      position += ByteCount(portion.count)
    }
  }
}
