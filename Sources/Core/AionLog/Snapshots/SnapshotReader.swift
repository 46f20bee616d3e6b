package import AionModel
import AionRaft

/// Reads one snapshot chunk by chunk, in the memory of one chunk, and verifies every record.
package struct SnapshotReader<Directory: LogDirectory> {
  package let description: SnapshotDescription
  package let cluster: ClusterID
  /// The last record. Set once all chunks have been read and match its totals.
  package private(set) var footer: SnapshotFooter?

  private let name: String
  private let index: LogIndex
  private let limits: LogLimits
  private let window: FileWindow<Directory.File>
  private let decoder: BatchDecoder
  /// The offset of the next record. Everything before it is verified.
  private(set) var offset: ByteCount
  private var chain: RecordChain
  private var chunks = 0
  private var records = 0
  private var unpackedBytes = ByteCount.zero
  private var frameBytes = ByteCount.zero

  /// - Parameter fileName: The name of a file that is not in place yet; nil for the final name.
  init(
    _ store: SnapshotStore<Directory>, _ index: LogIndex, name fileName: String? = nil
  ) throws(LogFault) {
    let fileName = fileName ?? SnapshotStore<Directory>.fileName(index)
    let name = SnapshotStore<Directory>.relativePath(fileName)
    let file: Directory.File
    do throws(FileError) { file = try store.directory.open(fileName, for: .reading) } catch {
      throw LogFault(reading: name, after: index, error)
    }
    try self.init(file, name: name, store.limits, after: index) {
      (header) throws(LogDamage.Finding) in
      try Self.check(header, store.owner, index)
    }
  }

  init(spareIn store: SnapshotStore<Directory>) throws(LogFault) {
    let file: Directory.File
    do throws(FileError) {
      file = try store.directory.open(spareSnapshotName, for: .reading)
    } catch {
      throw LogFault(reading: spareSnapshotName, error)
    }
    try self.init(file, name: spareSnapshotName, store.limits, after: .zero) {
      (header) throws(LogDamage.Finding) in
      try Self.check(header, store.owner, header.description.metadata.position.index)
    }
  }

  /// Opens a snapshot outside of its data directory, under any name. Nil if the file does not begin
  /// like a snapshot.
  package init?(file: Directory.File, limits: LogLimits = LogLimits()) throws(LogFault) {
    var start = [UInt8](repeating: 0, count: HeaderFrame.prefixLength)
    do throws(FileError) {
      _ = try start.withMutableBytes { (buffer) throws(FileError) in
        try file.readFully(into: buffer, at: .zero)
      }
    } catch {
      throw .file(error)
    }
    guard start.withBytes({ HeaderFrame.kind(of: $0) }) == .snapshot else { return nil }
    try self.init(file, name: file.path, limits, after: .zero) { _ in }
  }

  private init(
    _ file: Directory.File, name: String, _ limits: LogLimits, after index: LogIndex,
    check: (SnapshotHeader) throws(LogDamage.Finding) -> Void
  ) throws(LogFault) {
    self.name = name
    self.limits = limits
    guard let decoder = BatchDecoder() else {
      throw .file(FileError(.noMemory, .read, path: name))
    }
    self.decoder = decoder
    window = FileWindow(file)
    let header: [UInt8]
    do throws(FileError) { header = try Self.headerBytes(window) } catch {
      throw LogFault(reading: name, after: index, error)
    }
    do throws(LogDamage.Finding) {
      let decoded = try header.withBytes { (bytes) throws(LogDamage.Finding) in
        try SnapshotHeader(decoding: bytes)
      }
      try check(decoded)
      description = decoded.description
      cluster = decoded.owner.cluster
    } catch {
      throw .damaged(LogDamage(file: name, offset: .zero, after: index, finding: error))
    }
    self.index = description.metadata.position.index
    offset = ByteCount(header.count)
    chain = RecordChain(segmentHeader: header, 0)
  }

  private static func headerBytes(
    _ window: FileWindow<Directory.File>
  ) throws(FileError) -> [UInt8] {
    let start = try window.bytes(at: .zero, count: HeaderFrame.prefixLength)
    let length = (try? HeaderFrame.statedLength(start)) ?? HeaderFrame.prefixLength
    return [UInt8](try window.bytes(at: .zero, count: length))
  }

  private static func check(
    _ header: SnapshotHeader, _ owner: SegmentHeader.Owner, _ index: LogIndex
  ) throws(LogDamage.Finding) {
    guard header.owner.cluster == owner.cluster else {
      throw .foreignCluster(found: header.owner.cluster, expected: owner.cluster)
    }
    let written = header.description.metadata.position.index
    guard written == index else {
      throw .misnamed(written: SnapshotStore<Directory>.fileName(written))
    }
  }
}

extension SnapshotReader {
  /// The records of the next chunk. After the last chunk nil, and `footer` is set.
  package mutating func next() throws(LogFault) -> [UInt8]? {
    guard let header = try nextHeader() else { return nil }
    return [UInt8](try records(of: header))
  }

  /// Verifies the next chunk like `next`, without copying it.
  ///
  /// - Returns: False after the last chunk; `footer` is then set.
  package mutating func proveNext() throws(LogFault) -> Bool {
    guard let header = try nextHeader() else { return false }
    _ = try records(of: header)
    return true
  }

  /// Decompresses a chunk. The result is valid until the next call.
  private func records(of header: PayloadHeader) throws(LogFault) -> UnsafeRawBufferPointer {
    let start = header.offset + header.totalLength - header.frameLength
    do throws(LogDamage.Finding) {
      let frame = try window.finding(at: start, count: header.frameLength.bytes)
      return try decoder.unpack(frame, header.unpackedLength)
    } catch {
      throw damage(error)
    }
  }

  /// Verifies the next chunk without decompressing it.
  mutating func nextHeader() throws(LogFault) -> PayloadHeader? {
    guard footer == nil else { return nil }
    do throws(LogDamage.Finding) {
      let start = try window.finding(at: offset, count: PayloadHeader.length)
      if HeaderFrame.kind(of: start) == .footer {
        footer = try readFooter()
        return nil
      }
      return try readChunk(start)
    } catch {
      throw damage(error)
    }
  }

  func damage(_ finding: LogDamage.Finding) -> LogFault {
    .damaged(LogDamage(file: name, offset: offset, after: index, finding: finding))
  }

  private mutating func readChunk(
    _ start: UnsafeRawBufferPointer
  ) throws(LogDamage.Finding) -> PayloadHeader {
    let header = try PayloadHeader(decoding: start, .chunk)
    try header.check(at: offset, tag: chain.tag, limits: limits, shortestRecord: 1)
    let record = try window.finding(at: offset, count: header.totalLength.bytes)
    guard record.count == header.totalLength.bytes else { throw .unfinished }
    let headerLength = PayloadHeader.length + header.padding
    guard UnsafeRawBufferPointer(rebasing: record[PayloadHeader.length..<headerLength]).isAllZero
    else { throw .nonZeroPadding }
    let computed = chain.value(for: UnsafeRawBufferPointer(rebasing: record[headerLength...]))
    guard computed == header.chain else {
      throw .payloadChecksum(stored: header.chain, computed: computed)
    }
    chain.advance(to: record, header.chain)
    chunks += 1
    records += header.count
    unpackedBytes += header.unpackedLength
    frameBytes += header.frameLength
    offset += header.totalLength
    return header
  }

  private mutating func readFooter() throws(LogDamage.Finding) -> SnapshotFooter {
    let found = try SnapshotFooter(
      decoding: try window.finding(at: offset, count: SnapshotFooter.length))
    let expected = SnapshotFooter(
      offset: offset, chunks: chunks, records: records, unpackedBytes: unpackedBytes,
      frameBytes: frameBytes, chain: chain.value, tag: chain.tag, digest: found.digest)
    guard found == expected else { throw .sealDisagrees }
    guard try window.finding(at: found.fileSize, count: 1).isEmpty else { throw .bytesAfterSeal }
    return found
  }
}

extension FileWindow {
  /// Treats an unreadable snapshot like a damaged one: an older snapshot may serve instead.
  fileprivate func finding(
    at offset: ByteCount, count: Int
  ) throws(LogDamage.Finding) -> UnsafeRawBufferPointer {
    do throws(FileError) { return try bytes(at: offset, count: count) } catch {
      throw .unreadable(error)
    }
  }
}
