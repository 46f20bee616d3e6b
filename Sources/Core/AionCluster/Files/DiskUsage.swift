import AionLog
public import AionModel

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The disk space that a data directory uses, and the free space.
public struct DiskUsage: Hashable, Sendable, Codable {
  /// Blocks of the member's files, preallocated ones included.
  public var used: ByteCount
  /// Space that the process's user may still use.
  public var free: ByteCount

  package init(used: ByteCount, free: ByteCount) {
    self.used = used
    self.free = free
  }
}

extension DiskUsage {
  /// Reads the size of every file.
  init?(of directory: PosixLogDirectory) {
    guard let used = try? directory.usedSpace(), let free = directory.freeSpace else { return nil }
    self.init(used: used, free: free)
  }
}

extension SetAside {
  /// Names the old data in a data directory, if the free space could not hold as much again, with
  /// its next snapshot.
  ///
  /// - Parameter free: Nil to ask the system.
  package static func obstacle(in path: String, free: ByteCount? = nil) -> String? {
    let folders = folders(in: path)
    guard !folders.isEmpty else { return nil }
    let size = folders.reduce(ByteCount.zero) {
      $0 + ((try? PosixLogDirectory(path: $1, creating: false).usedSpace()) ?? .zero)
    }
    guard let free = free ?? (try? PosixLogDirectory(path: path, creating: false))?.freeSpace,
      free < size + size
    else { return nil }
    return "its disk has little room, and old data takes \(size) there; move that to another "
      + "disk, or delete it once you no longer need it: \(folders.joined(separator: ", "))"
  }
}

extension PosixLogDirectory {
  /// Blocks of all files in it. A file that is removed meanwhile counts as 0.
  fileprivate func usedSpace() throws(FileError) -> ByteCount {
    var used = ByteCount.zero
    // A measurement can wait; the reserve is for writes.
    for name in try names(with: nil) {
      guard let status = try status(of: name) else { continue }
      switch status.st_mode & S_IFMT {
      // Not those that were set aside, or `lost+found`, which only root may read.
      case S_IFDIR where !SetAside.isOfMember(name): break
      case S_IFDIR: used += try directory(name, creating: false).usedSpace()
      default: used += ByteCount(Int(status.st_blocks) * 512)
      }
    }
    return used
  }
}
