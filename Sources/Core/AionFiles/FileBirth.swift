#if os(Linux)
  import CLinuxFiles
#endif
#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// When a file or folder was created, and with which inode.
package struct FileBirth: Hashable, Sendable {
  package let inode: UInt64
  package let seconds: Int64
  package let nanoseconds: UInt64

  /// Nil if the file is missing, or its file system does not say.
  package init?(of name: String, in folder: SystemFile) {
    #if os(Linux)
      var status = aion_statx()
      guard aion_read_birth(folder.descriptor, name, &status) else { return nil }
      inode = status.inode
      seconds = status.birth_seconds
      nanoseconds = UInt64(status.birth_nanoseconds)
    #else
      var status = stat()
      guard fstatat(folder.descriptor, name, &status, AT_SYMLINK_NOFOLLOW) == 0 else { return nil }
      inode = UInt64(status.st_ino)
      seconds = Int64(status.st_birthtimespec.tv_sec)
      nanoseconds = UInt64(clamping: status.st_birthtimespec.tv_nsec)
    #endif
  }

  /// Whether a copy would have another time. On macOS a copy keeps it, and some file systems state
  /// zero for all files.
  package var isTimeDistinct: Bool {
    #if os(Linux)
      seconds > 0
    #else
      false
    #endif
  }
}
