import AionLog
import AionModel

/// The directory of a running member: on a real disk, or on the simulated one of a crash test. It
/// is one type, so that both run the same code.
enum MemberDirectory: LogDirectory {
  case real(PosixLogDirectory)
  case simulated(InMemoryLogDirectory)

  private var base: any LogDirectory {
    switch self {
    case .real(let directory): directory
    case .simulated(let directory): directory
    }
  }

  var real: PosixLogDirectory? { if case .real(let directory) = self { directory } else { nil } }
  var path: String { base.path }

  func directory(_ name: String, creating: Bool) throws(FileError) -> MemberDirectory {
    switch self {
    case .real(let parent): .real(try parent.directory(name, creating: creating))
    case .simulated(let parent): .simulated(try parent.directory(name, creating: creating))
    }
  }

  func create(_ name: String) throws(FileError) -> MemberFile { MemberFile(try base.create(name)) }

  func open(_ name: String, for access: FileAccess) throws(FileError) -> MemberFile {
    MemberFile(try base.open(name, for: access))
  }

  func rename(_ name: String, to newName: String) throws(FileError) {
    try base.rename(name, to: newName)
  }

  func names() throws(FileError) -> [String] { try base.names() }
  func remove(_ name: String) throws(FileError) { try base.remove(name) }
  func sync() throws(FileError) { try base.sync() }
  func mark(of name: String) -> DirectoryMark? { base.mark(of: name) }
  func birth(of name: String) -> DirectoryMark? { base.birth(of: name) }
  func lock(_ name: String) throws(FileError) -> any Sendable { try base.lock(name) }

  func isHeld(_ lock: any Sendable, _ name: String) -> Bool {
    guard let real, let lock = lock as? PosixLock else { return true }
    return real.isHeld(lock, name)
  }

  func isSameFile(_ file: MemberFile, as name: String) -> Bool {
    guard let real, let file = file.real else { return true }
    return real.isSameFile(file, as: name)
  }

  /// Nil if the system does not report it, or if there is no limit.
  var freeSpace: ByteCount? {
    switch self {
    case .real(let directory): directory.freeSpace
    case .simulated(let directory): directory.disk.freeSpace
    }
  }

  var usage: DiskUsage? { real.flatMap { DiskUsage(of: $0) } }
}

final class MemberFile: LogFile {
  private let base: any LogFile

  fileprivate init(_ base: any LogFile) { self.base = base }

  var real: PosixLogFile? { base as? PosixLogFile }
  var path: String { base.path }

  func read(
    into buffer: UnsafeMutableRawBufferPointer, at offset: ByteCount
  ) throws(FileError) -> ByteCount {
    try base.read(into: buffer, at: offset)
  }

  func write(_ bytes: UnsafeRawBufferPointer, at offset: ByteCount) throws(FileError) -> ByteCount {
    try base.write(bytes, at: offset)
  }

  func sync() throws(FileError) { try base.sync() }
  func beginWriteback(before end: ByteCount) { base.beginWriteback(before: end) }
  func truncate(to size: ByteCount) throws(FileError) { try base.truncate(to: size) }
  func size() throws(FileError) -> ByteCount { try base.size() }
}
