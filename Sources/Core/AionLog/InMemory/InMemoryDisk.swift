package import AionModel
import Synchronization

/// A disk in memory that loses unsynced changes in a crash.
///
/// It keeps two versions of names and bytes: the one that programs see, and the one that a power
/// loss would leave. It can simulate a full disk, short writes, failures, and a power loss after a
/// number of operations.
package final class InMemoryDisk: Sendable {
  let state: Mutex<State>

  package init() { state = Mutex(State()) }

  /// The top directory.
  package var root: InMemoryLogDirectory { InMemoryLogDirectory(disk: self, path: "/") }

  /// The faults that the disk simulates.
  package struct Faults: Hashable, Sendable {
    /// The number of bytes that all files together may hold; nil for no limit.
    package var capacity: ByteCount?
    /// The maximum number of bytes that one write takes; nil for no limit.
    package var longestWrite: ByteCount?
    /// Every sync fails with an input/output error. Some of the changes that it was to write then
    /// never reach the disk, although programs still see them.
    package var failsSync = false
    /// Every write fails with an input/output error.
    package var failsWrite = false
    /// Reads fail (EIO) on files that were opened by these paths.
    package var unreadable: Set<String> = []
    /// Reads of these bytes fail (EIO), by the path with which a file was opened.
    package var badSectors: [String: Range<ByteCount>] = [:]
    /// Files can be neither created nor opened: the process has too many open files (EMFILE).
    package var lacksDescriptors = false
    /// Every change fails: the disk is read-only.
    package var isReadOnly = false
    /// The number of changing operations that succeed before the power loss; nil for no power loss.
    package var operationsBeforeCrash: Int?
    /// Whether a power loss that is due waits for the next sync.
    var crashesOnlyInSync = false

    package init() {}
  }

  /// The current faults. A change also affects operations that are in progress.
  package var faults: Faults {
    get { state.withLock { $0.faults } }
    set { state.withLock { $0.faults = newValue } }
  }

  /// The mark of all directories on this disk. Another mark simulates a copy.
  package var mark: DirectoryMark? {
    get { state.withLock { $0.mark } }
    set { state.withLock { $0.mark = newValue } }
  }

  /// The number of changing operations so far: creations, writes, syncs, truncations, renamings,
  /// removals.
  package var operationCount: Int { state.withLock { $0.operationCount } }

  /// The operation at which the power has failed; nil while the disk works.
  package var interruption: FileError? { state.withLock { $0.interruption } }

  /// Nil without `Faults.capacity`.
  package var freeSpace: ByteCount? {
    state.withLock { state in
      state.faults.capacity.map { ByteCount(max(0, $0.bytes - state.contents.used)) }
    }
  }

  /// Whether a power loss would lose nothing.
  package var isSynced: Bool {
    state.withLock { $0.contents.directories.values.allSatisfy(\.isSynced) }
  }
}

extension InMemoryDisk {
  struct State {
    var faults = Faults()
    var mark: DirectoryMark?
    var operationCount = 0
    var interruption: FileError?
    var isDead: Bool { interruption != nil }
    var contents = DiskContents()
    /// Decides what a failed sync loses.
    var generator = SplitMix64(seed: 1)
  }
}

extension InMemoryDisk.State {
  /// Counts a changing operation. Throws if the disk is dead or read-only, or if the power loss is
  /// due.
  mutating func begin(
    _ operation: FileError.Operation, _ path: String
  ) throws(FileError) {
    if isDead { throw FileError(.deviceFailure, operation, path: path) }
    if faults.isReadOnly { throw FileError(.readOnly, operation, path: path) }
    if let left = faults.operationsBeforeCrash {
      if left == 0, operation == .sync || !faults.crashesOnlyInSync {
        let error = FileError(.deviceFailure, operation, path: path)
        interruption = error
        throw error
      }
      faults.operationsBeforeCrash = left == 0 ? 0 : left - 1
    }
    operationCount += 1
  }

  func check(_ operation: FileError.Operation, _ path: String) throws(FileError) {
    if isDead { throw FileError(.deviceFailure, operation, path: path) }
  }

  /// Checks that a file descriptor is free for one more file.
  func checkDescriptors(_ operation: FileError.Operation, _ path: String) throws(FileError) {
    if faults.lacksDescriptors { throw FileError(.processFileLimit, operation, path: path) }
  }
}
