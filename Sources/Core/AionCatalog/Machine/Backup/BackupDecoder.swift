package import AionModel
import AionWire
import CCRC32C

/// Reads and verifies a backup, from bytes that may be cut anywhere. It holds those of one record.
package struct BackupDecoder {
  /// A file of another kind is refused once so many of its bytes have come.
  package static let headLength = 65_536

  private var records = SnapshotDecoder()
  private var origin = Origin()
  /// The bytes of the head, or of a field that is not complete.
  private var pending: [UInt8] = []
  /// The number of bytes before those.
  private var offset = 0
  private var checksum: UInt32 = 0
  /// Whether the last field is the trailer for all bytes before it.
  private var isSealed = false
  /// The number of keys so far, without those of dropped databases.
  package private(set) var keyCount = 0

  package init(keeping kept: SnapshotDecoder.Kept = .all) { records.kept = kept }

  /// After an error the decoder cannot be used any more.
  package mutating func read(_ bytes: ArraySlice<UInt8>) throws(ClusterError) {
    pending += bytes
    if offset == 0 {
      guard pending.count >= Self.headLength else { return }
      try Self.checkHead(pending)
    }
    try decoding { (decoder) throws(WireError) in try decoder.takeFields(isAtEnd: false) }
  }

  /// - Throws: `other`, with the reason why the file is not a complete backup.
  package mutating func finish() throws(ClusterError) -> CatalogBackup {
    var snapshot = try decoding { (decoder) throws(WireError) in
      try decoder.takeFields(isAtEnd: true)
      return try decoder.records.finish(appliedThrough: .zero)
    }
    let newest = max(snapshot.catalogVersion.rawValue, snapshot.placementEpoch.rawValue)
    snapshot.applied = LogIndex(max(origin.applied ?? 0, newest))
    if let written = origin.digest, written != snapshot.digest {
      throw .unusableBackup(
        "the backup is not complete, or was changed: its state has digest \(snapshot.digest), and "
          + "\(written) when it was saved; take another one")
    }
    guard isSealed || !origin.hasChecksum else {
      throw .unusableBackup(
        "the backup is not complete, or was changed: its checksum is wrong; take another one")
    }
    var backup = CatalogBackup(snapshot, savedAt: origin.savedAt, cluster: origin.cluster)
    backup.isUnconfirmed = origin.isUnconfirmed
    backup.isChecked = origin.digest != nil
    return backup
  }

  private mutating func decoding<Answer>(
    _ step: (inout Self) throws(WireError) -> Answer
  ) throws(ClusterError) -> Answer {
    do throws(WireError) { return try step(&self) } catch {
      throw .unusableBackup(
        "this is no backup of a control plane, or it is cut short or damaged, or a newer release "
          + "has written it (\(WireError(error.reason, at: offset + error.offset)))")
    }
  }

  private mutating func takeFields(isAtEnd: Bool) throws(WireError) {
    let last = try lastField(isAtEnd: isAtEnd)
    guard !last.isEmpty else { return }
    try records.read(Array(pending[..<last.upperBound]))
    addToChecksum(pending[..<last.lowerBound])
    isSealed = pending[last].elementsEqual(BackupChunks.trailer(with: checksum))
    addToChecksum(pending[last])
    pending.removeFirst(last.upperBound)
    offset += last.upperBound
  }

  /// The place of the last complete field. It notes the origins on its way.
  private mutating func lastField(isAtEnd: Bool) throws(WireError) -> Range<Int> {
    try WireReader.reading(pending) { reader throws(WireError) in
      var last = 0..<0
      while !reader.isAtEnd {
        var again = reader
        do throws(WireError) {
          if let field = try reader.next() { try reader.skip(field) }
        } catch {
          guard !isAtEnd, [.truncated, .lengthOutOfBounds].contains(error.reason) else {
            throw error
          }
          break
        }
        last = last.upperBound..<reader.offset
        guard let field = try again.next() else { continue }
        if field.number == MetadataRecord.kind.field { keyCount += 1 }
        guard field.number == SnapshotField.origin else { continue }
        var nested = try again.message(field)
        let found = try Origin(from: &nested)
        if origin.digest == nil { origin = found }
        // Either of the two is enough, so that no single change turns the check off.
        if found.hasChecksum { origin.hasChecksum = true }
      }
      return last
    }
  }

  private mutating func addToChecksum(_ bytes: ArraySlice<UInt8>) {
    checksum = bytes.withUnsafeBytes { [checksum] in aion_crc32c(checksum, $0.baseAddress, $0.count)
    }
  }

  private static func checkHead(_ head: [UInt8]) throws(ClusterError) {
    // Each backup begins with its origin or its counters, and the counters are never left out.
    let hasCounters = try? WireReader.reading(head) { reader throws(WireError) in
      var field = try reader.next()
      if let origin = field, origin.number == SnapshotField.origin {
        var nested = try reader.message(origin)
        _ = try Origin(from: &nested)
        field = try reader.next()
      }
      guard let field, field.number == SnapshotField.counters else { return false }
      var counters = try reader.message(field)
      while let counter = try counters.next() { try counters.skip(counter) }
      return true
    }
    guard hasCounters != true else { return }
    throw .unusableBackup("this is no backup of a control plane, or its beginning is damaged")
  }

  /// The first field of a backup: its time, log index, digest and cluster.
  private struct Origin {
    var applied: UInt64?
    var savedAt: WallTime?
    var digest: StateDigest?
    var cluster: ClusterID?
    var isUnconfirmed = false
    var hasChecksum = false

    init() {}

    init(from reader: inout WireReader) throws(WireError) {
      var words = [UInt64](repeating: 0, count: 7)
      while let field = try reader.next() {
        switch field.number {
        case 1: applied = try reader.uint64(field)
        case 2: savedAt = WallTime(nanosecondsSince1970: try reader.sint(field))
        case 3...6: words[Int(field.number)] = try reader.fixed64(field)
        case 7: isUnconfirmed = try reader.bool(field)
        case 8, 9:
          hasChecksum = true
          try reader.skip(field)
        default: try reader.skip(field)
        }
      }
      digest = StateDigest(rawValue: UInt128(words[4]) << 64 | UInt128(words[3]))
      let number = UInt128(words[6]) << 64 | UInt128(words[5])
      cluster = number == 0 ? nil : ClusterID(number)
    }
  }
}
