import AionModel
import AionRaft

/// The files of an open log that another program has deleted, replaced or cut short. Writes and
/// syncs of an open file succeed all the same, so only a look at the directory shows it.
package struct LostFiles: Sendable {
  /// Relative to the data directory.
  package fileprivate(set) var names: [String] = []
  /// False if a folder is gone, or bytes of the segment that is being written.
  package fileprivate(set) var isRepairable = true
  /// Whether a part of the state exists only in memory, until the next snapshot.
  package fileprivate(set) var needsSnapshot = false
  fileprivate var includesCurrentSegment = false
  /// The number of closed segments up to the last lost one.
  fileprivate var brokenSegments = 0

  package static let wholeDirectory = LostFiles(names: ["the whole directory"], isRepairable: false)
}

extension Log {
  /// Nil if every file is there, or only history is gone that a snapshot covers.
  package func lostFiles() throws(FileError) -> LostFiles? {
    guard root.isHeld(lock, lockName) else { return nil }
    var lost = LostFiles()
    let top = try root.existingNames()
    for (name, folder) in [
      (logDirectoryName, directory), (SnapshotStore<Directory>.directoryName, snapshots.directory),
    ]
    where !top.contains(name) || root.isReplaced(name, opened: folder) {
      lost.names.append(name)
      lost.isRepairable = false
    }
    guard lost.isRepairable else { return lost }
    if snapshotIndex > .zero,
      try snapshots.directory.size(of: SnapshotStore<Directory>.fileName(snapshotIndex)) == nil
    {
      lost.names.append(SnapshotStore<Directory>.relativePath(snapshotIndex))
      lost.needsSnapshot = true
    }
    try addSegments(to: &lost)
    for record in [LogIdentity.fileName] + (group == nil ? [] : [GroupRecord.fileName])
    where !top.contains(record) && !top.contains(record + Directory.copyExtension) {
      lost.names.append(record)
    }
    return lost.names.isEmpty ? nil : lost
  }

  private func addSegments(to lost: inout LostFiles) throws(FileError) {
    let names = try directory.existingNames()
    if let prepared, !names.contains(prepared.temporaryName) { self.prepared = nil }
    if let number = reclaimedSegment.take() {
      lost.names.append("\(logDirectoryName)/\(number.fileName)")
    }
    // The oldest segments may be deleted, as retention would do.
    while let oldest = closed.first, current != nil, !names.contains(oldest.number.fileName),
      oldest.last.index <= snapshotIndex, !lost.needsSnapshot
    { closed.removeFirst() }
    for (place, segment) in closed.enumerated() where !names.contains(segment.number.fileName) {
      lost.names.append("\(logDirectoryName)/\(segment.number.fileName)")
      lost.brokenSegments = place + 1
      if segment.last.index > snapshotIndex { lost.needsSnapshot = true }
    }
    guard let current else { return }
    let size = try current.file.size()
    let isCut = isCut(current, to: size)
    guard try directory.size(of: current.number.fileName) != size || isCut || !isInPlace(current)
    else { return }
    lost.names.append("\(logDirectoryName)/\(current.number.fileName)")
    lost.includesCurrentSegment = true
    lost.isRepairable = !isCut
  }

  /// After a failed write, the file need not be as long as the log had planned. A segment that was
  /// opened may lack the padding of its last record.
  private func isCut(_ segment: OpenSegment, to size: ByteCount) -> Bool {
    poison == nil && size + ByteCount(64) < segment.zeroedEnd
  }

  private func isInPlace(_ segment: OpenSegment) -> Bool {
    guard let file = segment.file as? Directory.File else { return true }
    return directory.isSameFile(file, as: segment.number.fileName)
  }

  /// Takes the name of the current segment back from another file, so that the next write is not
  /// acknowledged in a file that no opening reads.
  func reclaimCurrentSegment() throws(LogFault) {
    guard let segment = current, !isInPlace(segment) else { return }
    do throws(FileError) {
      guard !isCut(segment, to: try segment.file.size()) else {
        throw FileError(.notFound, .write, path: segment.file.path)
      }
      try copyCurrentSegment()
      try directory.sync()
    } catch {
      throw poisoned(by: error)
    }
    reclaimedSegment = segment.number
  }

  /// Writes the lost files again. The segment that is being written is copied from its descriptor,
  /// so votes and uncommitted entries stay. Closed segments are given up once a snapshot covers
  /// them.
  package func rewrite(_ lost: LostFiles) throws(LogFault) {
    try sync()
    if lost.names.contains(LogIdentity.fileName) { try identity.write(to: root) }
    if lost.names.contains(GroupRecord.fileName) { try group?.write(to: root) }
    do throws(FileError) {
      if lost.includesCurrentSegment { try copyCurrentSegment() }
      if !lost.needsSnapshot, current != nil {
        let names = try directory.existingNames()
        for segment in closed.prefix(lost.brokenSegments) {
          if names.contains(segment.number.fileName) {
            try directory.remove(segment.number.fileName)
          }
          closed.removeFirst()
        }
      }
      try directory.sync()
    } catch {
      throw poisoned(by: error)
    }
    noteReach()
  }

  private func copyCurrentSegment() throws(FileError) {
    guard let segment = current, let file = segment.file as? Directory.File else { return }
    let temporary = preparedInlineName + Directory.temporaryExtension
    try directory.copy(file, upTo: segment.zeroedEnd, as: temporary)
    current?.file = try directory.open(temporary, for: .updating)
    try directory.rename(temporary, to: segment.number.fileName)
  }
}

extension LogDirectory {
  /// None if the directory itself is gone.
  fileprivate func existingNames() throws(FileError) -> Set<String> {
    do throws(FileError) { return Set(try names()) } catch {
      guard error.kind == .notFound else { throw error }
      return []
    }
  }

  /// Whether the name leads to another folder now; false if the system cannot tell.
  fileprivate func isReplaced(_ name: String, opened folder: Self) -> Bool {
    guard let named = try? directory(name, creating: false).mark(of: "."),
      let opened = folder.mark(of: ".")
    else { return false }
    return named != opened
  }

  /// Nil if there is no such file.
  fileprivate func size(of name: String) throws(FileError) -> ByteCount? {
    do throws(FileError) { return try open(name, for: .reading).size() } catch {
      guard error.kind == .notFound else { throw error }
      return nil
    }
  }
}
