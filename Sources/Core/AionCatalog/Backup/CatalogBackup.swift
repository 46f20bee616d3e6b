public import AionModel
import AionWire

/// A backup of the complete state, as one `aion.v1.SnapshotFile`. `aionctl snapshot save` writes
/// it, and `aiond --restore` founds a new group with it.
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
  /// was cut short.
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
    }
    return writer.take() + snapshot.encoded()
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
        guard let field = try reader.next(), field.number == SnapshotField.origin else { return }
        var nested = try reader.message(field)
        origin = try Origin(from: &nested)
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
  }

  /// The first field of a backup: its time, log index, digest and cluster.
  private struct Origin {
    var applied: UInt64?
    var savedAt: WallTime?
    var digest: StateDigest?
    var cluster: ClusterID?
    var isUnconfirmed = false

    init() {}

    init(from reader: inout WireReader) throws(WireError) {
      var words = [UInt64](repeating: 0, count: 7)
      while let field = try reader.next() {
        switch field.number {
        case 1: applied = try reader.uint64(field)
        case 2: savedAt = WallTime(nanosecondsSince1970: try reader.sint(field))
        case 3...6: words[Int(field.number)] = try reader.fixed64(field)
        case 7: isUnconfirmed = try reader.bool(field)
        default: try reader.skip(field)
        }
      }
      digest = StateDigest(rawValue: UInt128(words[4]) << 64 | UInt128(words[3]))
      let number = UInt128(words[6]) << 64 | UInt128(words[5])
      cluster = number == 0 ? nil : ClusterID(number)
    }
  }
}

extension ClusterError {
  /// A file that cannot be used as a backup.
  package static func unusableBackup(_ reason: String) -> ClusterError {
    .other(sqlState: "XX001", message: reason)
  }
}
