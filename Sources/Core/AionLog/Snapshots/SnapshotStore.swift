package import AionModel
import AionRaft

/// The snapshots of one member.
///
/// Writing a snapshot does not use the log, so another thread can do it while the log is written.
package struct SnapshotStore<Directory: LogDirectory>: Sendable {
  let directory: Directory
  let owner: SegmentHeader.Owner
  let limits: LogLimits
  /// The name under which each snapshot is written, in place of its index.
  let onlyName: String?

  static var directoryName: String { "snapshots" }
  static var fileExtension: String { ".snap" }

  init(
    _ directory: Directory, owner: SegmentHeader.Owner, limits: LogLimits, onlyName: String? = nil
  ) {
    self.onlyName = onlyName
    self.directory = directory
    self.owner = owner
    self.limits = limits
  }

  /// Opens the snapshots of a data directory for reading. This works beside a running writer.
  package init(
    reading directory: Directory, owner: SegmentHeader.Owner, limits: LogLimits = LogLimits()
  ) throws(LogFault) {
    do throws(FileError) {
      let inner = try directory.directory(Self.directoryName, creating: false)
      self.init(inner, owner: owner, limits: limits)
    } catch {
      throw .file(error)
    }
  }

  /// The last included indexes of the snapshot files, oldest first. The files are not verified yet.
  package func indexes() throws(LogFault) -> [LogIndex] {
    do throws(FileError) {
      return try directory.names()
        .compactMap { numberInFileName($0, Self.fileExtension) }.map { LogIndex($0) }.sorted()
    } catch {
      throw .file(error)
    }
  }

  /// Begins a snapshot. It takes effect once `finish` has returned.
  package func write(
    _ description: SnapshotDescription
  ) throws(LogFault) -> SnapshotWriter<Directory> {
    try SnapshotWriter(self, description)
  }

  /// Opens a snapshot. Only its header is verified yet.
  package func read(at index: LogIndex) throws(LogFault) -> SnapshotReader<Directory> {
    try SnapshotReader(self, index)
  }

  /// Verifies a complete snapshot in constant memory, without decompressing it.
  package func verify(at index: LogIndex) throws(LogFault) -> VerifiedSnapshot {
    var reader = try read(at: index)
    while try reader.nextHeader() != nil {}
    guard let footer = reader.footer else { throw reader.damage(.unfinished) }
    return VerifiedSnapshot(description: reader.description, footer: footer)
  }

  /// Removes snapshots up to `newest`, except for the newest `LogLimits.keptSnapshots` of them.
  ///
  /// - Parameters:
  ///   - newest: the newest snapshot that is known to be intact.
  ///   - damaged: snapshots that are known to be damaged. They are removed and do not count as
  ///     kept.
  ///   - pinned: snapshots to keep because they are being sent, or for the history.
  func removeOlder(
    than newest: LogIndex, damaged: [LogIndex], keeping pinned: [LogIndex] = []
  ) throws(LogFault) {
    let older = try indexes().filter { $0 <= newest }
    let kept = older.filter { !damaged.contains($0) }.suffix(limits.keptSnapshots)
    do throws(FileError) {
      for index in older where !kept.contains(index) && !pinned.contains(index) {
        try directory.remove(Self.fileName(index))
      }
      for name in try directory.names() where SnapshotFileID.isPart(name, through: newest) {
        try directory.remove(name)
      }
      try directory.sync()
    } catch {
      throw LogFault(error)
    }
  }

  /// Replaces a snapshot by a copy of itself, durably. An earlier process may have failed to sync
  /// its name. The system would not retry, and a power loss would remove the name.
  ///
  /// If there is no room for a copy, the existing name is synced: nothing more can be done.
  func renew(_ index: LogIndex) throws(LogFault) {
    let name = Self.fileName(index)
    let temporary = name + Directory.temporaryExtension
    do throws(FileError) {
      do throws(FileError) {
        let file = try directory.open(name, for: .reading)
        try directory.copy(file, upTo: try file.size(), as: temporary)
        try directory.rename(temporary, to: name)
      } catch {
        guard error.kind == .noSpace else { throw error }
        // There was no room for the name or for the whole copy. The next opening removes the rest.
        try? directory.remove(temporary)
      }
      try directory.sync()
    } catch {
      throw LogFault(error)
    }
  }

  package static func fileName(_ index: LogIndex) -> String {
    indexedFileName(index.rawValue, fileExtension)
  }

  /// The path relative to the data directory, for damage reports.
  static func relativePath(_ index: LogIndex) -> String {
    relativePath(fileName(index))
  }

  static func relativePath(_ name: String) -> String { directoryName + "/" + name }
}

/// A snapshot that is completely verified.
package struct VerifiedSnapshot: Hashable, Sendable {
  /// The description in its header.
  package var description: SnapshotDescription
  /// Its last record: counts, lengths and the digest of its records.
  package var footer: SnapshotFooter

  /// The index of the last entry that it includes.
  package var index: LogIndex { description.metadata.position.index }
}
