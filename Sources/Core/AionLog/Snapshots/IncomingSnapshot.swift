package import AionModel

/// A snapshot that another member sends in chunks. It is stored under a temporary name.
///
/// Synced chunks survive a crash, and `SnapshotStore.receive` continues after them. The snapshot
/// has no effect until `Log.install` has put it in place.
package final class IncomingSnapshot<Directory: LogDirectory> {
  /// The position, size and checksum of the file that the sender has offered.
  package let id: SnapshotFileID
  /// The number of bytes that are received and synced.
  package private(set) var synced: ByteCount
  private var written: ByteCount
  /// Whether a sync has failed, after which the file is gone.
  package private(set) var isLost = false

  private let store: SnapshotStore<Directory>
  private let name: String
  private let file: Directory.File

  /// Creates the file, or continues an interrupted one after its last intact record.
  fileprivate init(
    _ store: SnapshotStore<Directory>, _ id: SnapshotFileID, isResumed: Bool
  ) throws(LogFault) {
    self.store = store
    self.id = id
    name = id.partialName
    do throws(FileError) {
      file =
        try isResumed ? store.directory.open(name, for: .updating) : store.directory.create(name)
      let proven = isResumed ? Self.proven(store, id) : .zero
      try file.truncate(to: proven)
      try Self.sync(file, name, in: store)
      if !isResumed { try store.directory.sync() }
      written = proven
      synced = proven
    } catch {
      throw LogFault(error)
    }
  }

  private static func proven(
    _ store: SnapshotStore<Directory>, _ id: SnapshotFileID
  ) -> ByteCount {
    guard var reader = try? SnapshotReader(store, id.position.index, name: id.partialName) else {
      return .zero
    }
    do throws(LogFault) {
      while try reader.nextHeader() != nil {}
    } catch {
      return reader.offset
    }
    return id.size
  }

  /// Whether the snapshot is received and synced completely.
  package var isWhole: Bool { synced == id.size }

  /// Appends a chunk and syncs it.
  ///
  /// - Returns: false if the chunk does not follow the last one, or exceeds the size of the
  ///   snapshot. Nothing has then changed.
  /// - Throws: `diskFull` and `file`; the chunks that were synced before are kept.
  package func append(_ bytes: [UInt8], at offset: ByteCount) throws(LogFault) -> Bool {
    guard offset == written, offset + ByteCount(bytes.count) <= id.size else { return false }
    do throws(FileError) {
      do throws(IncompleteWrite) {
        try bytes.withBytes { (raw) throws(IncompleteWrite) in
          try file.writeAll(raw, at: offset)
        }
      } catch {
        throw error.cause
      }
      isLost = true
      try Self.sync(file, name, in: store)
      isLost = false
    } catch {
      throw LogFault(error)
    }
    written += ByteCount(bytes.count)
    synced = written
    return true
  }

  /// Syncs the file, and removes it if that fails. After a failed sync, the state of the file on
  /// the disk is unknown, even if a later sync succeeds. The snapshot must then be received again
  /// from the beginning.
  private static func sync(
    _ file: Directory.File, _ name: String, in store: SnapshotStore<Directory>
  ) throws(FileError) {
    do throws(FileError) { try file.sync() } catch {
      // If the file cannot be removed now, the next `receive` of another snapshot removes it.
      try? store.directory.remove(name)
      throw error
    }
  }

  /// The received snapshot. Any thread may read it.
  package var contents: ReceivedContents<Directory> { ReceivedContents(store: store, id: id) }

  /// Gives up the snapshot and removes the received part.
  package func discard() {
    // If the file cannot be removed now, the next `receive` of another snapshot removes it.
    try? store.directory.remove(name)
  }

  /// Gives the snapshot its final name, durably.
  func putInPlace() throws(LogFault) {
    precondition(isWhole, "only \(synced.bytes) of \(id.size.bytes) bytes are here")
    do throws(FileError) {
      try store.directory.rename(name, to: SnapshotStore<Directory>.fileName(id.position.index))
      try store.directory.sync()
    } catch {
      throw LogFault(error)
    }
  }
}

/// A snapshot that is received completely but not yet in place.
package struct ReceivedContents<Directory: LogDirectory>: Sendable {
  fileprivate let store: SnapshotStore<Directory>
  /// The file as it was offered; its bytes are not verified yet.
  package let id: SnapshotFileID

  /// Opens the snapshot. The reader verifies every byte.
  package func read() throws(LogFault) -> SnapshotReader<Directory> {
    try SnapshotReader(store, id.position.index, name: id.partialName)
  }
}

extension SnapshotFileID {
  static let partialExtension = ".part"

  /// Whether a file is the received part of a snapshot at this index or an earlier one.
  static func isPart(_ name: String, through index: LogIndex) -> Bool {
    guard name.hasSuffix(partialExtension),
      let number = numberInFileName(String(name.prefix { $0 != "-" }), "")
    else { return false }
    return number <= index.rawValue
  }

  /// A file name that no other snapshot of the same index has.
  var partialName: String {
    let words = [position.term.rawValue, UInt64(size.bytes), UInt64(checksum)]
    return indexedFileName(position.index.rawValue, "")
      + words.map { "-" + String($0, radix: 16) }.joined() + Self.partialExtension
  }
}

extension SnapshotStore {
  /// Begins to receive a snapshot, or continues an interrupted transfer. Removes the parts of any
  /// other snapshot: a member receives one at a time.
  package func receive(_ id: SnapshotFileID) throws(LogFault) -> IncomingSnapshot<Directory> {
    var isResumed = false
    do throws(FileError) {
      for name in try directory.names() where name.hasSuffix(SnapshotFileID.partialExtension) {
        if name == id.partialName { isResumed = true } else { try directory.remove(name) }
      }
    } catch {
      throw .file(error)
    }
    return try IncomingSnapshot(self, id, isResumed: isResumed)
  }
}
