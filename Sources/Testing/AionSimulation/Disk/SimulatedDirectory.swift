package import AionLog
import AionModel

/// A directory of a `SimulatedDisk`.
package struct SimulatedDirectory: LogDirectory {
  let disk: SimulatedDisk
  package let path: String

  /// The mark of the disk; for a file, combined with the file's number.
  package func mark(of name: String) -> DirectoryMark? {
    disk.contents.mark(of: name, in: path, on: disk.mark)
  }

  /// The names of its files and directories, sorted.
  package func names() throws(FileError) -> [String] {
    try disk.begin(.list, path)
    return disk.contents.names(in: path)
  }

  /// Opens or creates a directory in this one. A new one is durable at once.
  package func directory(
    _ name: String, creating: Bool
  ) throws(FileError) -> SimulatedDirectory {
    let inner = child(name)
    try disk.begin(.open, inner)
    try disk.contents.openDirectory(name, in: path, creating: creating)
    return SimulatedDirectory(disk: disk, path: inner)
  }

  /// Creates a file. A crash removes it unless this directory is synced before.
  package func create(_ name: String) throws(FileError) -> SimulatedFile {
    try disk.begin(.create, child(name))
    guard disk.room > 0 || disk.names(in: path)[name] != nil else {
      disk.tally.refusedForRoom += 1
      throw FileError(.noSpace, .create, path: child(name))
    }
    let contents = try disk.contents.create(name, in: path, at: disk.time.onDisk)
    return SimulatedFile(contents, path: child(name), on: disk)
  }

  /// Opens a file.
  package func open(
    _ name: String, for access: FileAccess
  ) throws(FileError) -> SimulatedFile {
    try disk.begin(.open, child(name))
    return SimulatedFile(try disk.contents.file(name, in: path), path: child(name), on: disk)
  }

  /// Renames a file, and replaces a file that already has the new name.
  package func rename(_ name: String, to newName: String) throws(FileError) {
    try disk.begin(.rename, child(name))
    try disk.contents.rename(name, to: newName, in: path, at: disk.time.onDisk)
  }

  /// Removes a name. Open files stay readable.
  package func remove(_ name: String) throws(FileError) {
    try disk.begin(.remove, child(name))
    try disk.contents.remove(name, in: path, at: disk.time.onDisk)
  }

  /// Makes the names durable.
  package func sync() throws(FileError) {
    do throws(FileError) { try disk.beginSync(path) } catch {
      disk.contents.directories[path]?.forgetSome(&disk.generator)
      throw error
    }
    let begun = disk.time
    disk.passSync()
    disk.contents.directories[path]?.sync(
      begun: begun.onDisk, done: disk.time.onDisk, present: disk.present.onDisk)
  }

  /// Takes the lock. A crash releases it.
  package func lock(_ name: String) throws(FileError) -> SimulatedLock {
    try SimulatedLock(disk, child(name))
  }

  private func child(_ name: String) -> String { DiskContents.path(of: name, in: path) }
}

/// The lock of a simulated directory, while it exists.
package final class SimulatedLock: Sendable {
  private let disk: SimulatedDisk
  private let place: String
  /// Tells this lock from one that was taken after a crash, which it must not release.
  private let ticket: Int

  init(_ disk: SimulatedDisk, _ place: String) throws(FileError) {
    ticket = try disk.contents.lock(place)
    self.disk = disk
    self.place = place
  }

  deinit { disk.contents.unlock(place, ticket: ticket) }
}
