public import AionModel
import AionWire
import CCRC32C

/// A backup of the complete state, as one `aion.v1.SnapshotFile`. `backup(to:)` and `aionctl
/// snapshot save` write it; `restore` and `aiond restore` make a new control plane from it.
public struct CatalogBackup: Sendable {
  /// The state at the time of the backup.
  public var snapshot: ClusterSnapshot
  /// The time of the backup; nil for a file of release 0.1.0.
  public var savedAt: WallTime?
  /// The cluster that was backed up; nil for a file of release 0.1.0.
  public var cluster: ClusterID?
  /// Whether no leader has confirmed the state, so that it may lack acknowledged writes. Releases
  /// before 0.3.0 do not record it.
  public var isUnconfirmed = false
  /// False for a file of an earlier release that has no digest. Such a file may decode although it
  /// is corrupt or cut short.
  public private(set) var isChecked = true

  package static let uncheckedWords =
    "the backup is unchecked: it has no checksum, so it may be corrupt or cut short"

  /// Whether it was saved from a member that had applied no entry, as one that was wiped.
  package var isBlank: Bool { cluster != nil && snapshot.applied == .zero }

  public init(_ snapshot: ClusterSnapshot, savedAt: WallTime?, cluster: ClusterID?) {
    self.snapshot = snapshot
    self.savedAt = savedAt
    self.cluster = cluster
  }
}

extension CatalogBackup {
  /// The contents of the file. The digest is at the beginning, so that reading detects a file that
  /// was cut short. A checksum at the end covers every byte.
  public func encoded() -> [UInt8] {
    var writer = WireWriter()
    writer.message(SnapshotField.origin) { origin in
      origin.varint(1, snapshot.applied.rawValue)
      if let savedAt { origin.sint(2, savedAt.nanosecondsSince1970) }
      origin.fixed64(3, UInt64(truncatingIfNeeded: snapshot.digest.rawValue))
      origin.fixed64(4, UInt64(truncatingIfNeeded: snapshot.digest.rawValue >> 64))
      if let cluster {
        origin.fixed64(5, UInt64(truncatingIfNeeded: cluster.rawValue))
        origin.fixed64(6, UInt64(truncatingIfNeeded: cluster.rawValue >> 64))
      }
      origin.bool(7, isUnconfirmed)
      origin.bool(8, true)
    }
    // An array that grows would hold the bytes of a large state twice meanwhile.
    var bytes = writer.take()
    bytes.reserveCapacity(snapshot.metadataLength.bytes + Self.chunkLength)
    var encoder = SnapshotEncoder(snapshot)
    while encoder.fill(&writer, upTo: Self.chunkLength) {
      writer.withUnsafeBytes { bytes += $0 }
      writer.removeAll()
    }
    bytes += Self.trailer(after: bytes[...])
    return bytes
  }

  private static var chunkLength: Int { 64 << 10 }

  /// A second origin, which has only the CRC-32C of the bytes before it. Protobuf merges the two,
  /// and earlier releases skip this one.
  private static func trailer(after bytes: ArraySlice<UInt8>) -> [UInt8] {
    let checksum = bytes.withUnsafeBytes { aion_crc32c(0, $0.baseAddress, $0.count) }
    var writer = WireWriter()
    // The high bit keeps the field from being left out as zero.
    writer.message(SnapshotField.origin) { $0.fixed64(9, 1 << 32 | UInt64(checksum)) }
    return writer.take()
  }

  private static func requireTrailer(in bytes: [UInt8]) throws(ClusterError) {
    let length = trailer(after: []).count
    guard !bytes.suffix(length).elementsEqual(trailer(after: bytes.dropLast(length))) else {
      return
    }
    throw .unusableBackup(
      "the backup is not complete, or was changed: its checksum is wrong; take another one")
  }

  /// The number of bytes that `checkHead` needs.
  package static let headLength = 65_536

  /// Refuses a large file of another kind before all of it is read into memory.
  ///
  /// - Parameter head: Its first `headLength` bytes, or more.
  package static func checkHead(_ head: [UInt8]) throws(ClusterError) {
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

  /// Decodes a file, and compares the state with the digest in the file.
  ///
  /// A file of release 0.1.0 has neither a digest nor the log index of its state. The higher one of
  /// its versions is then taken as the index.
  ///
  /// - Throws: `other`, with the reason why the file is not a complete backup.
  public init(decoding bytes: [UInt8]) throws(ClusterError) {
    var origin = Origin()
    do throws(WireError) {
      try WireReader.reading(bytes) { reader throws(WireError) in
        while let field = try reader.next() {
          guard field.number == SnapshotField.origin else {
            try reader.skip(field)
            continue
          }
          var nested = try reader.message(field)
          let found = try Origin(from: &nested)
          if origin.digest == nil { origin = found }
          // Either of the two is enough, so that no single change turns the check off.
          if found.hasChecksum { origin.hasChecksum = true }
        }
      }
      var decoder = SnapshotDecoder()
      try decoder.read(bytes)
      snapshot = try decoder.finish(appliedThrough: .zero)
    } catch {
      throw .unusableBackup(
        "this is no backup of a control plane, or it is cut short or damaged, or a newer release "
          + "has written it (\(error))")
    }
    let newest = max(snapshot.catalogVersion.rawValue, snapshot.placementEpoch.rawValue)
    snapshot.applied = LogIndex(max(origin.applied ?? 0, newest))
    (savedAt, cluster, isUnconfirmed) = (origin.savedAt, origin.cluster, origin.isUnconfirmed)
    if let written = origin.digest, written != snapshot.digest {
      throw .unusableBackup(
        "the backup is not complete, or was changed: its state has digest \(snapshot.digest), and "
          + "\(written) when it was saved; take another one")
    }
    if origin.hasChecksum { try Self.requireTrailer(in: bytes) }
    isChecked = origin.digest != nil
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

extension ClusterSnapshot {
  /// Whether it has no more than a new cluster: no shards, no metadata, and no own database.
  package var isEmpty: Bool {
    shardCount == 0 && metadataLength == .zero && databases().allSatisfy { $0.id == .default }
  }
}

extension ClusterError {
  /// A file that cannot be used as a backup.
  package static func unusableBackup(_ reason: String) -> ClusterError {
    .other(sqlState: "XX001", message: reason)
  }
}
