import AionLog
import AionModel

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

extension PosixLogDirectory {
  /// Moves a file or folder to another directory, where it replaces a file of the same name.
  func move(
    _ name: String, to other: PosixLogDirectory, as newName: String? = nil
  ) throws(FileError) {
    _ = try retrying(.rename, child(name)) {
      Int(renameat(descriptor, name, other.descriptor, newName ?? name))
    }
  }

  /// Removes a file, or a folder and everything in it. Follows no links.
  func removeTree(_ name: String) throws(FileError) {
    guard let status = try status(of: name) else { return }
    guard status.st_mode & S_IFMT == S_IFDIR else { return try remove(name) }
    let folder = try directory(name, creating: false)
    for inner in try folder.names() { try folder.removeTree(inner) }
    try removeEmptyFolder(name)
  }

  func removeEmptyFolder(_ name: String) throws(FileError) {
    _ = try retrying(.remove, child(name)) { Int(unlinkat(descriptor, name, AT_REMOVEDIR)) }
  }

  func removeIfEmpty() { rmdir(path) }

  func isFolder(_ name: String) -> Bool {
    (try? status(of: name)).map { $0.st_mode & S_IFMT == S_IFDIR } ?? false
  }

  /// False for a link or a mount point.
  ///
  /// - Throws: If it is a folder of another user, or one that this user may not move.
  func isMovable(_ name: String) throws(FileError) -> Bool {
    guard let found = try status(of: name), isFolder(name) else {
      return try status(of: name).map { $0.st_mode & S_IFMT != S_IFLNK } ?? true
    }
    let folder = try directory(name, creating: false)
    try folder.checkOwner()
    // A bind mount may have the device of its parent. No system renames `.`, but Linux first
    // compares the two mounts, and so tells them apart.
    if renameat(folder.descriptor, ".", descriptor, ".") != 0, errno == EXDEV { return false }
    _ = try retrying(.rename, child(name)) { Int(faccessat(descriptor, name, W_OK, 0)) }
    return try found.st_dev == status(of: ".")?.st_dev
  }
}

extension PosixLogFile {
  /// Whether a path that a person has named is a directory. Follows links.
  static func isDirectory(_ path: String) throws(FileError) -> Bool {
    var status = stat()
    _ = try retrying(.open, path) { Int(stat(path, &status)) }
    return status.st_mode & S_IFMT == S_IFDIR
  }

  /// Opens a file that a person names.
  convenience init(reading path: String) throws(FileError) {
    let opened = try retrying(.open, path) { Int(open(path, O_RDONLY | O_CLOEXEC)) }
    self.init(descriptor: Int32(opened), path: path)
  }
}
