import AionFiles
package import AionLog

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// A directory of the operating system. Files are created with mode 0600, directories with 0700.
package struct PosixLogDirectory: LogDirectory {
  private let handle: PosixLogFile
  /// The path by which the directory was opened, for messages.
  package var path: String { handle.path }

  private let syncs: SyncHistogram?
  private let reserve: DescriptorReserve?
  /// Whether `lock` fails on a file system that offers no locks.
  var requiresLocks = false

  var descriptor: Int32 { handle.descriptor }

  /// Opens a directory that belongs to the user the process runs as.
  ///
  /// - Parameters:
  ///   - creating: Whether to create the directory, but not its parents, if it is missing.
  ///   - syncs: Records the duration of each file sync; nil: not measured.
  /// - Throws: `notFound`, `notADirectory`, `permission`, `readOnly`, `foreignOwner`.
  package init(
    path: String, creating: Bool, syncs: SyncHistogram? = nil
  ) throws(FileError) {
    try self.init(path: path, creating: creating, syncs: syncs, reserve: nil)
  }

  /// - Parameter reserve: Descriptors for the files of this directory, and of those in it.
  init(
    path: String, creating: Bool, syncs: SyncHistogram?, reserve: DescriptorReserve?
  ) throws(FileError) {
    try self.init(
      at: AT_FDCWD, name: path, path: path, creating: creating, syncs: syncs, reserve: reserve)
    if creating { try syncName() }
  }

  private init(
    at parent: Int32, name: String, path: String, creating: Bool, syncs: SyncHistogram?,
    reserve: DescriptorReserve?
  ) throws(FileError) {
    if creating, mkdirat(parent, name, 0o700) == -1, errno != EEXIST {
      throw FileError(system: .last, .create, path: path)
    }
    let descriptor = try opening(with: reserve) { () throws(FileError) in
      try retrying(.open, path) {
        Int(SystemFile.opening { openat(parent, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC) })
      }
    }
    handle = PosixLogFile(descriptor: Int32(descriptor), path: path, reserve: reserve)
    self.syncs = syncs
    self.reserve = reserve
  }

  /// Makes the directory's own name durable, by a sync of its parent directory.
  private func syncName() throws(FileError) {
    do throws(FileError) {
      try directory("..", creating: false).sync()
    } catch {
      switch error.kind {
      case .notOffered, .readOnly:
        // Some file systems do not sync directories; a read-only one has nothing to sync.
        break
      case .permission:
        // The parent is searchable but not readable. If this directory has files, its name was
        // synced before them.
        if try names().isEmpty { SystemFile.syncAllFileSystems() }
      default: throw error
      }
    }
  }

  /// The names in the directory without `.` and `..`, sorted by their bytes.
  package func names() throws(FileError) -> [String] {
    // The system closes the stream's descriptor, so the reserve gets another one in its place.
    defer { reserve?.refill() }
    return try names(with: reserve)
  }

  /// - Parameter reserve: What the descriptor for the listing may be taken from.
  func names(with reserve: DescriptorReserve?) throws(FileError) -> [String] {
    let copy = try opening(with: reserve) { () throws(FileError) in
      try retrying(.list, path) {
        Int(openat(descriptor, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC))
      }
    }
    guard let stream = fdopendir(Int32(copy)) else {
      let error = SystemError.last
      close(Int32(copy))
      throw FileError(system: error, .list, path: path)
    }
    defer { closedir(stream) }
    var names: [String] = []
    errno = 0
    while let entry = readdir(stream) {
      let name = withUnsafeBytes(of: &entry.pointee.d_name) { raw in
        String(decoding: raw.prefix { $0 != 0 }, as: UTF8.self)
      }
      if name != ".", name != ".." { names.append(name) }
      errno = 0
    }
    if errno != 0 { throw FileError(system: .last, .list, path: path) }
    return names.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
  }

  /// Opens a directory inside this one. With `creating` it is created if it is missing.
  package func directory(
    _ name: String, creating: Bool
  ) throws(FileError) -> PosixLogDirectory {
    try PosixLogDirectory(
      at: descriptor, name: name, path: child(name), creating: creating, syncs: syncs,
      reserve: reserve)
  }

  /// Creates a file. Throws `exists` if the name is taken.
  package func create(_ name: String) throws(FileError) -> PosixLogFile {
    try open(name, O_RDWR | O_CREAT | O_EXCL, .create)
  }

  /// Opens a file. Does not follow symbolic links.
  package func open(_ name: String, for access: FileAccess) throws(FileError) -> PosixLogFile {
    try open(name, access == .reading ? O_RDONLY : O_RDWR, .open)
  }

  /// Renames a file, and replaces an existing file of the new name (`renameat`).
  package func rename(_ name: String, to newName: String) throws(FileError) {
    _ = try retrying(.rename, child(name)) {
      Int(renameat(descriptor, name, descriptor, newName))
    }
  }

  /// Removes a file (`unlinkat`).
  package func remove(_ name: String) throws(FileError) {
    _ = try retrying(.remove, child(name)) { Int(unlinkat(descriptor, name, 0)) }
  }

  /// Makes the names in the directory durable (`fsync`).
  package func sync() throws(FileError) {
    do { try handle.system.syncAll() } catch { throw FileError(system: error, .sync, path: path) }
  }

  /// Refuses a file system that cannot sync folders, unless it is read-only. The trial has a
  /// descriptor of its own, so that it takes no other error away from a later sync.
  package func checkFileSystem() throws(FileError) {
    do throws(FileError) { try directory(".", creating: false).sync() } catch {
      guard error.lacksSync, Volume(of: handle.system)?.isReadOnly != true else { return }
      throw FileError(error.kind, .sync, path: path)
    }
  }

  func open(
    _ name: String, _ flags: Int32, _ operation: FileError.Operation
  ) throws(FileError) -> PosixLogFile {
    let opened = try opening(with: reserve) { () throws(FileError) in
      try retrying(operation, child(name)) {
        Int(SystemFile.opening { openat(descriptor, name, flags | O_CLOEXEC | O_NOFOLLOW, 0o600) })
      }
    }
    return PosixLogFile(
      descriptor: Int32(opened), path: child(name), syncs: syncs, reserve: reserve)
  }

  /// Refuses another user's directory: that user could not read the files that this process writes.
  /// Root can read them; a volume of root that the process's group may write is accepted.
  func checkOwner() throws(FileError) {
    var status = stat()
    _ = try retrying(.open, path) { Int(fstat(descriptor, &status)) }
    guard status.st_uid == geteuid() || status.st_uid == 0 else {
      throw FileError(
        .foreignOwner(owner: status.st_uid, process: geteuid()), .open, path: path)
    }
  }

  /// The file's `stat`; nil if there is no such file.
  func status(of name: String) throws(FileError) -> stat? {
    var status = stat()
    do throws(FileError) {
      _ = try retrying(.size, child(name)) {
        Int(fstatat(descriptor, name, &status, AT_SYMLINK_NOFOLLOW))
      }
    } catch {
      guard error.kind == .notFound else { throw error }
      return nil
    }
    return status
  }

  /// Compares the device and the inode. No other file gets the inode of one that is open.
  package func isSameFile(_ file: PosixLogFile, as name: String) -> Bool {
    var open = stat()
    var named = stat()
    guard fstat(file.descriptor, &open) == 0 else { return true }
    guard fstatat(descriptor, name, &named, AT_SYMLINK_NOFOLLOW) == 0 else {
      return errno != ENOENT
    }
    return open.st_ino == named.st_ino && open.st_dev == named.st_dev
  }

  func isSame(as other: PosixLogDirectory) -> Bool { isSameFile(other.handle, as: ".") }

  /// Whether files in one take free space from the other.
  func sharesDisk(with other: PosixLogDirectory) -> Bool {
    guard let own = try? status(of: "."), let theirs = try? other.status(of: ".") else {
      return false
    }
    if own.st_dev == theirs.st_dev { return true }
    guard Volume.hasSubvolumes(handle.system), Volume.hasSubvolumes(other.handle.system),
      let space = Volume(of: handle.system)?.space,
      let otherSpace = Volume(of: other.handle.system)?.space
    else { return false }
    return Volume.isOneDisk(space, otherSpace)
  }

  func size(of name: String) -> ByteCount? {
    (try? status(of: name)).map { ByteCount(Int($0.st_size)) }
  }

  func isFreeOrPlainFile(_ name: String) -> Bool {
    (try? status(of: name)).map { $0.st_mode & S_IFMT == S_IFREG } ?? true
  }

  /// Identifies a file or directory, to tell it from a copy. The mark contains the creation time
  /// too, because a copy that replaces a directory often gets the same inode.
  package func mark(of name: String) -> DirectoryMark? {
    guard let birth = FileBirth(of: name, in: handle.system) else { return nil }
    var mixed = SplitMix64(seed: birth.inode ^ UInt64(bitPattern: birth.seconds) << 20)
    return DirectoryMark(mixed.next() ^ birth.nanoseconds)
  }

  /// The nanosecond in which a file or directory was created. It is the whole mark where copies
  /// keep that time, as on macOS, and where the file system states the same time for all files.
  package func birth(of name: String) -> DirectoryMark? {
    guard let birth = FileBirth(of: name, in: handle.system), birth.isTimeDistinct else {
      return mark(of: name)
    }
    return DirectoryMark(UInt64(birth.seconds) &* 1_000_000_000 &+ birth.nanoseconds)
  }

  /// The free space of its file system; nil if that does not say.
  var freeSpace: ByteCount? { Volume(of: handle.system)?.space.map { ByteCount($0.free) } }

  func child(_ name: String) -> String { path + "/" + name }
}

/// Opens a file; takes a descriptor from the reserve if necessary.
private func opening(
  with reserve: DescriptorReserve?, _ open: () throws(FileError) -> Int
) throws(FileError) -> Int {
  guard let reserve else { return try open() }
  return try reserve.opening(open)
}
