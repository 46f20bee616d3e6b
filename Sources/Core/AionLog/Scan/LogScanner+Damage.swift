import AionModel
import AionRaft

// Finds intact records after damage, for people and for damage that a snapshot covers.

/// A segment that was opened but rejected.
struct RejectedSegment<File: LogFile> {
  var number: SegmentNumber
  var file: File
  /// The scanner of the segment, if its header is intact but does not fit the segments before it.
  var scanner: SegmentScanner<File>?
}

/// A batch that was read but rejected.
struct RejectedBatch {
  var header: PayloadHeader
  /// Whether the batch has been read for the second time.
  var isRepeated: Bool
  var finding: LogDamage.Finding

  /// Whether the entries are intact and only do not fit those before them.
  var isReadable: Bool {
    switch finding {
    case .undecodableFrame, .undecodableRecord: false
    default: !isRepeated
    }
  }
}

extension LogScanner {
  /// Continues after the damage that `next` has just thrown: with the next batch of the segment
  /// that is intact by itself, otherwise with the next segment.
  ///
  /// - Returns: The header of the damaged batch, if the header is intact.
  package mutating func passDamage() throws(LogFault) -> PayloadHeader? {
    if let rejected {
      self.rejected = nil
      try begin(rejected)
      return nil
    }
    guard var damaged = segment else { return nil }
    sequence.breakOff()
    if let batch = rejectedBatch, damaged.offset == batch.header.offset + batch.header.totalLength {
      if batch.isReadable { damaged.goBack(to: batch.header) } else { rejectedBatch = nil }
      segment = damaged
      return batch.isReadable ? nil : batch.header
    }
    let stated = damaged.statedBatch(at: damaged.offset)
    if try damaged.findIntactBatch(decoder) {
      segment = damaged
    } else {
      ended = damaged
      segment = nil
    }
    return stated
  }

  /// Whether the damaged batch that `passDamage` has just returned is the last one: only zeros
  /// follow it.
  package func isEnd(_ batch: PayloadHeader) -> Bool {
    guard segment == nil, waiting.isEmpty, let ended, ended.offset == batch.offset else {
      return false
    }
    return (try? ended.isZeroToTheEnd(from: batch.offset + batch.totalLength)) ?? false
  }

  /// Reads a segment although its header is damaged or does not fit the segments before it.
  private mutating func begin(_ rejected: RejectedSegment<Directory.File>) throws(LogFault) {
    if let scanner = rejected.scanner {
      sequence.begin(anyway: scanner.header)
      segment = scanner
      announced = .segment(name: scanner.name, header: scanner.header)
      return
    }
    sequence.pass(rejected.number)
    guard
      var scanner = try SegmentScanner(
        withoutHeader: rejected.file, name: logDirectoryName + "/" + rejected.number.fileName,
        number: rejected.number, isLast: rejected.number == newest, limits: limits, owner: owner,
        after: sequence.last),
      try scanner.findIntactBatch(decoder)
    else { return }
    segment = scanner
    announced = .segment(name: scanner.name, header: scanner.header)
  }
}

extension SegmentScanner {
  /// Opens a segment with a damaged header. Its first intact batch shows where it begins. Nil if
  /// there is no such batch, or if the batches may belong to another member.
  init?(
    withoutHeader file: File, name: String, number: SegmentNumber, isLast: Bool,
    limits: LogLimits, owner: SegmentHeader.Owner, after last: LogPosition
  ) throws(LogFault) {
    let window = FileWindow(file)
    let bytes: [UInt8]
    let first: PayloadHeader
    do throws(FileError) {
      bytes = [UInt8](try window.bytes(at: .zero, count: SegmentHeader.length.bytes))
      guard bytes.count == SegmentHeader.length.bytes,
        let found = try window.firstBatch(from: SegmentHeader.length, where: { _ in true })
      else { return nil }
      first = found
    } catch {
      // Nothing tells whose batches they are.
      if error.isUnreadable { return nil }
      throw LogFault(reading: name, after: last.index, error)
    }
    let isOwn = bytes.withBytes {
      $0.load(UInt32.self, at: 8) == first.tag
        || $0.load(UInt128.self, at: 24) == owner.cluster.rawValue
    }
    guard isOwn else { return nil }
    self.name = name
    self.isLast = isLast
    self.limits = limits
    self.window = window
    header = SegmentHeader(
      identity: owner, number: number, previous: nil,
      base: LogPosition(term: last.term, index: first.firstIndex.previous), startsOver: false,
      chain: 0, createdAt: .epoch, hardState: HardState())
    chain = RecordChain(tag: first.tag)
    lastIntact = last.index
  }

  /// Goes back to a batch, to read it without the chain to the batches before it.
  mutating func goBack(to batch: PayloadHeader) {
    offset = batch.offset
    continuity = .broken
  }

  /// The header at `offset` if it is intact although its batch is damaged.
  func statedBatch(at offset: ByteCount) -> PayloadHeader? {
    guard let start = try? bytes(at: offset, PayloadHeader.length),
      let header = try? PayloadHeader(decoding: start, .batch), header.tag == chain.tag,
      header.offset == offset
    else { return nil }
    return header
  }

  /// Moves to the next batch that is intact by itself, according to the checksum of its header and
  /// that of its LZ4 frame.
  mutating func findIntactBatch(_ decoder: BatchDecoder) throws(LogFault) -> Bool {
    do throws(FileError) {
      let tag = chain.tag
      let (window, limits) = (window, limits)
      let found = try window.firstBatch(from: offset) { (header) throws(FileError) in
        guard header.tag == tag, header.isPlausible(limits) else { return false }
        // All of it, because a part before the frame may be unreadable, too.
        let record = try window.bytes(at: header.offset, count: header.totalLength.bytes)
        guard record.count == header.totalLength.bytes else { return false }
        let frame = UnsafeRawBufferPointer(rebasing: record.suffix(header.frameLength.bytes))
        return (try? decoder.unpack(frame, header.unpackedLength)) != nil
      }
      guard let found else { return false }
      offset = found.offset
      continuity = .broken
      return true
    } catch {
      throw LogFault(reading: name, at: offset, after: lastIntact, error)
    }
  }

  /// Reads the seal of a segment of which some records were skipped.
  mutating func readSealAfterDamage() throws(RecordFailure) -> SegmentSeal {
    let start = try bytes(HeaderFrame.prefixLength)
    do throws(LogDamage.Finding) {
      let length = try HeaderFrame.statedLength(start)
      let found = try SegmentSeal(decoding: try bytes(length, or: .unfinished))
      guard found.tag == chain.tag, found.offset == offset else {
        throw LogDamage.Finding.sealDisagrees
      }
      offset += found.length
      seal = found
      return found
    } catch {
      throw .certain(error)
    }
  }

  private func bytes(
    _ count: Int, or finding: LogDamage.Finding
  ) throws(LogDamage.Finding) -> UnsafeRawBufferPointer {
    guard let bytes = try? bytes(count), bytes.count == count else { throw finding }
    return bytes
  }
}

extension FileWindow {
  /// The first intact batch header at or after `offset` that `isWanted` accepts. Passes over what
  /// the disk has lost.
  fileprivate func firstBatch(
    from offset: ByteCount, where isWanted: (PayloadHeader) throws(FileError) -> Bool
  ) throws(FileError) -> PayloadHeader? {
    var position = offset
    var lost = UnreadablePages()
    while true {
      do throws(FileError) {
        let start = try bytes(at: position, count: PayloadHeader.length)
        guard start.count == PayloadHeader.length else { return nil }
        lost = UnreadablePages()
        if HeaderFrame.kind(of: start) == .batch,
          let header = try? PayloadHeader(decoding: start, .batch), header.offset == position
        {
          do throws(FileError) {
            if try isWanted(header) { return header }
          } catch {
            guard error.isUnreadable else { throw error }
          }
        }
        position += ByteCount(PayloadHeader.unit)
      } catch {
        guard error.isUnreadable else { throw error }
        guard try position < file.size() else { return nil }
        position = lost.end(at: position)
      }
    }
  }
}

/// Consecutive pages that cannot be read. A disk may try for seconds before it gives up on one, so
/// the longer they are, the more is passed over at once.
private struct UnreadablePages {
  private static let size = 4096
  private var count = 0

  /// Where to read next if the page at `position` is unreadable, too.
  mutating func end(at position: ByteCount) -> ByteCount {
    let step = 1 + count / 8
    count += step
    return ByteCount((position.bytes / Self.size + step) * Self.size)
  }
}

extension PayloadHeader {
  fileprivate func isPlausible(_ limits: LogLimits) -> Bool {
    (try? check(at: offset, tag: tag, limits: limits, shortestRecord: BatchDecoder.shortestEntry))
      != nil
  }
}
