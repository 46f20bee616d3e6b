import AionLog
import AionModel
import Synchronization

/// A directory in memory that reports the syncs of its files before it does them.
struct ObservedDirectory: LogDirectory {
  enum Event: Equatable { case beginSync, sync }

  /// Holds the closure that receives the events.
  final class Observer: Sendable {
    let handler = Mutex<@Sendable (Event) -> Void>({ _ in })
  }

  final class File: LogFile {
    private let base: InMemoryLogFile
    private let observer: Observer
    var path: String { base.path }

    init(_ base: InMemoryLogFile, _ observer: Observer) {
      self.base = base
      self.observer = observer
    }

    func beginSync(of range: Range<ByteCount>) { observer.handler.withLock { $0(.beginSync) } }

    func sync() throws(FileError) {
      observer.handler.withLock { $0(.sync) }
      try base.sync()
    }

    func read(
      into buffer: UnsafeMutableRawBufferPointer, at offset: ByteCount
    ) throws(FileError) -> ByteCount {
      try base.read(into: buffer, at: offset)
    }

    func write(
      _ bytes: UnsafeRawBufferPointer, at offset: ByteCount
    ) throws(FileError) -> ByteCount {
      try base.write(bytes, at: offset)
    }

    func truncate(to size: ByteCount) throws(FileError) { try base.truncate(to: size) }
    func size() throws(FileError) -> ByteCount { try base.size() }
  }

  let base: InMemoryLogDirectory
  var observer = Observer()
  var path: String { base.path }

  func directory(_ name: String, creating: Bool) throws(FileError) -> Self {
    Self(base: try base.directory(name, creating: creating), observer: observer)
  }

  func create(_ name: String) throws(FileError) -> File { File(try base.create(name), observer) }

  func open(_ name: String, for access: FileAccess) throws(FileError) -> File {
    File(try base.open(name, for: access), observer)
  }

  func rename(_ name: String, to newName: String) throws(FileError) {
    try base.rename(name, to: newName)
  }

  func names() throws(FileError) -> [String] { try base.names() }
  func remove(_ name: String) throws(FileError) { try base.remove(name) }
  func sync() throws(FileError) { try base.sync() }
  func lock(_ name: String) throws(FileError) -> InMemoryLogDirectory.Lock { try base.lock(name) }
}
