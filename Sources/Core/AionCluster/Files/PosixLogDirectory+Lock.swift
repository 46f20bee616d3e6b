import AionFiles
package import AionLog

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

extension PosixLogDirectory {
  /// Takes an exclusive `flock` on the directory itself and on a file with the holder's process id.
  ///
  /// The kernel drops both when the process dies. Release 0.1.0 locks the file only. The lock on
  /// the directory remains when the file is removed. It is taken first, so that a refused process
  /// creates no file: the holder would take that file for one of another holder.
  package func lock(_ name: String) throws(FileError) -> PosixLock {
    try checkOwner()
    let folder = try open(".", O_RDONLY | O_DIRECTORY, .lock)
    guard try take(folder, name) != .heldByAnother else {
      throw FileError(.locked(holder: try holder(of: name)), .lock, path: child(name))
    }
    while true {
      let file = try open(name, O_RDWR | O_CREAT, .lock)
      let locking = try take(file, name)
      guard locking != .heldByAnother else {
        throw FileError(.locked(holder: holder(in: file)), .lock, path: child(name))
      }
      // Before the file is signed, which would stop a process that runs here without a lock.
      if requiresLocks, locking == .notOffered { throw FileError(.notOffered, .lock, path: path) }
      // Otherwise another process removed the file in the meantime, and its lock protects nothing.
      guard try status(of: name)?.st_ino == inode(of: file) else { continue }
      return PosixLock(file: file, folder: folder, words: sign(file), isEnforced: locking == .taken)
    }
  }

  /// Whether this process still holds the directory. Some network file systems let another process
  /// take it, which then writes the file or creates a new one.
  package func isHeld(_ lock: PosixLock, _ name: String) -> Bool {
    // A file that cannot be read does not show that another process has the directory.
    guard let present = try? open(name, O_RDONLY, .lock), let words = words(in: present) else {
      return true
    }
    return inode(of: present) == inode(of: lock.file)
      && (lock.words.isEmpty || words == lock.words)
  }

  /// Finds out whether the file system offers locks, with a file of its own.
  func checkLocks() throws(FileError) {
    let name = ".probe-\(UInt32.random(in: 0...UInt32.max)).tmp"
    defer { try? remove(name) }
    guard try take(open(name, O_RDWR | O_CREAT, .lock), name) == .notOffered else { return }
    throw FileError(.notOffered, .lock, path: path)
  }

  private func take(_ file: PosixLogFile, _ name: String) throws(FileError) -> SystemFile.Locking {
    do { return try file.system.lock() } catch {
      throw FileError(system: error, .lock, path: child(name))
    }
  }

  /// Writes the process id and a random number that no other holder has. On a full disk it writes
  /// nothing, so that the member can still start.
  private func sign(_ file: PosixLogFile) -> [UInt8] {
    let words = Array("\(getpid())\n\(UInt64.random(in: 1...UInt64.max))\n".utf8)
    guard ftruncate(file.descriptor, 0) == 0,
      pwrite(file.descriptor, words, words.count, 0) == words.count
    else { return [] }
    return words
  }

  /// The start of a file; nil if it cannot be read.
  private func words(in file: PosixLogFile) -> [UInt8]? {
    var text = [UInt8](repeating: 0, count: 64)
    let count = try? retrying(.read, file.path) { pread(file.descriptor, &text, text.count, 0) }
    return count.map { Array(text.prefix($0)) }
  }

  /// The holder of the directory, according to the file with its process id. If that file is not
  /// locked, another program has locked the directory, and the file names a former process.
  private func holder(of name: String) throws(FileError) -> String? {
    guard let present = try? open(name, O_RDWR, .lock) else { return nil }
    return try take(present, name) == .heldByAnother ? holder(in: present) : nil
  }

  private func holder(in file: PosixLogFile) -> String? {
    let digits = (words(in: file) ?? []).prefix { $0 != UInt8(ascii: "\n") }
    return digits.isEmpty ? nil : "process \(String(decoding: digits, as: UTF8.self))"
  }

  private func inode(of file: PosixLogFile) -> ino_t? {
    var status = stat()
    return fstat(file.descriptor, &status) == 0 ? status.st_ino : nil
  }
}

/// The lock of a directory. It lasts until this object is released.
package final class PosixLock: Sendable {
  let file: PosixLogFile
  private let folder: PosixLogFile
  /// The holder's text in the file; empty if the disk was full.
  let words: [UInt8]
  private let isEnforced: Bool

  init(file: PosixLogFile, folder: PosixLogFile, words: [UInt8], isEnforced: Bool) {
    self.file = file
    self.folder = folder
    self.words = words
    self.isEnforced = isEnforced
  }

  /// Nil if the file system keeps other processes out.
  var warning: String? {
    guard !isEnforced else { return nil }
    return "the file system of \(file.path) offers no locks, so a second process could open the "
      + "directory and corrupt it; use a local disk, or mount this one with locks"
  }

  deinit {
    file.system.unlock()
    folder.system.unlock()
  }
}
