package import AionModel

// Reads headers of the files in a data directory, for people, even if the rest is damaged.

/// A segment with its file name, its size and its header.
package struct SegmentFile: Sendable {
  /// Relative to the data directory.
  package var name: String
  package var size: ByteCount
  /// The header; nil if it is damaged.
  package var header: SegmentHeader?
}

extension LogDirectory {
  /// The segments of a data directory, oldest first. Empty if there is no folder of segments.
  ///
  /// - Throws: If the system refuses, except for files that a running server has just removed.
  package func segmentFiles() throws(FileError) -> [SegmentFile] {
    guard try names().contains(logDirectoryName) else { return [] }
    let folder = try directory(logDirectoryName, creating: false)
    var files: [SegmentFile] = []
    for name in try folder.names() where SegmentNumber(fileName: name) != nil {
      do throws(FileError) {
        let size = try folder.open(name, for: .reading).size()
        let header = try? folder.smallFile(name)?.withBytes { (bytes) throws(LogDamage.Finding) in
          try SegmentHeader(decoding: bytes)
        }
        files.append(SegmentFile(name: logDirectoryName + "/" + name, size: size, header: header))
      } catch {
        guard error.kind == .notFound else { throw error }
      }
    }
    return files
  }

  /// The cluster and member that wrote the files, from the first segment or snapshot with a
  /// readable header.
  package func writtenOwner() -> SegmentHeader.Owner? {
    if let owner = (try? segmentFiles())?.lazy.compactMap(\.header?.identity).first { return owner }
    let name = SnapshotStore<Self>.directoryName
    guard let folder = try? directory(name, creating: false) else { return nil }
    let snapshots = (try? folder.names())?.filter {
      numberInFileName($0, SnapshotStore<Self>.fileExtension) != nil
    }
    return snapshots?.lazy.compactMap { snapshot in
      let bytes = try? folder.smallFile(snapshot, limit: HeaderFrame.maximumLength)
      return try? bytes?.withBytes { (bytes) throws(LogDamage.Finding) in
        try SnapshotHeader(decoding: bytes).owner
      }
    }.first
  }
}
