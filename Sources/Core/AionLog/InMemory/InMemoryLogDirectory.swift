import AionModel
import Synchronization

/// A directory of an `InMemoryDisk`.
package struct InMemoryLogDirectory: LogDirectory {
  package let disk: InMemoryDisk
  package let path: String

  init(disk: InMemoryDisk, path: String) {
    self.disk = disk
    self.path = path
  }

  /// The top directory of a new disk.
  package init() { self.init(disk: InMemoryDisk(), path: "/") }

  /// The mark of the disk; for a file, combined with the file's number.
  package func mark(of name: String) -> DirectoryMark? {
    disk.state.withLock { $0.contents.mark(of: name, in: path, on: $0.mark) }
  }

  /// The names of files and directories in it, sorted.
  package func names() throws(FileError) -> [String] {
    try disk.state.withLock { (state) throws(FileError) in
      try state.check(.list, path)
      return state.contents.names(in: path)
    }
  }

  /// A directory inside this one. A new directory is durable at once.
  package func directory(
    _ name: String, creating: Bool
  ) throws(FileError) -> InMemoryLogDirectory {
    let inner = child(name)
    try disk.state.withLock { (state) throws(FileError) in
      try state.check(.open, inner)
      if creating, !state.contents.names(in: path).contains(name) {
        try state.begin(.create, inner)
      }
      try state.contents.openDirectory(name, in: path, creating: creating)
    }
    return InMemoryLogDirectory(disk: disk, path: inner)
  }

  /// Creates a file. A crash removes it unless this directory has been synced.
  package func create(_ name: String) throws(FileError) -> InMemoryLogFile {
    let file = try disk.state.withLock { (state) throws(FileError) in
      try state.checkDescriptors(.create, child(name))
      try state.begin(.create, child(name))
      return try state.contents.create(name, in: path, at: .zero)
    }
    return InMemoryLogFile(disk: disk, contents: file, path: child(name))
  }

  /// Opens a file.
  package func open(
    _ name: String, for access: FileAccess
  ) throws(FileError) -> InMemoryLogFile {
    let file = try disk.state.withLock { (state) throws(FileError) in
      try state.check(.open, child(name))
      try state.checkDescriptors(.open, child(name))
      if access == .updating, state.faults.isReadOnly {
        throw FileError(.readOnly, .open, path: child(name))
      }
      return try state.contents.file(name, in: path)
    }
    return InMemoryLogFile(disk: disk, contents: file, path: child(name))
  }

  /// Renames a file and replaces the file that had the new name.
  package func rename(_ name: String, to newName: String) throws(FileError) {
    try disk.state.withLock { (state) throws(FileError) in
      try state.begin(.rename, child(name))
      try state.contents.rename(name, to: newName, in: path, at: .zero)
    }
  }

  /// Removes a name. Files that are open stay readable.
  package func remove(_ name: String) throws(FileError) {
    try disk.state.withLock { (state) throws(FileError) in
      try state.begin(.remove, child(name))
      try state.contents.remove(name, in: path, at: .zero)
    }
  }

  /// Makes the names in this directory durable.
  package func sync() throws(FileError) {
    try disk.state.withLock { (state) throws(FileError) in
      try state.begin(.sync, path)
      if state.faults.failsSync {
        state.contents.directories[path]?.forgetSome(&state.generator)
        throw FileError(.deviceFailure, .sync, path: path)
      }
      state.contents.directories[path]?.sync(begun: .zero, done: .zero, present: .zero)
      state.contents.directories[path]?.settle(by: .zero)
    }
  }

  /// Takes the lock. A crash of the disk releases it.
  package func lock(_ name: String) throws(FileError) -> InMemoryLock {
    let place = child(name)
    let ticket = try disk.state.withLock { (state) throws(FileError) in
      try state.check(.lock, place)
      if state.faults.isReadOnly { throw FileError(.readOnly, .lock, path: place) }
      return try state.contents.lock(place)
    }
    return InMemoryLock(disk: disk, place: place, ticket: ticket)
  }

  private func child(_ name: String) -> String { DiskContents.path(of: name, in: path) }
}

/// Held while an in-memory directory is locked.
package final class InMemoryLock: Sendable {
  private let disk: InMemoryDisk
  private let place: String
  /// Tells this lock from one that was taken after a crash, which this object must not release.
  private let ticket: Int

  init(disk: InMemoryDisk, place: String, ticket: Int) {
    self.disk = disk
    self.place = place
    self.ticket = ticket
  }

  deinit {
    disk.state.withLock { $0.contents.unlock(place, ticket: ticket) }
  }
}
