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

/// What a file system says of itself. XFS shows a project's quota only if it is asked by a folder.
package struct Volume: Sendable {
  /// In bytes, as `df` counts them: the blocks that only root may use are left out. Nil if the file
  /// system states no size; it is not full then.
  package let space: (capacity: Int, free: Int)?
  package let inodes: (total: UInt64, free: UInt64)
  package let isReadOnly: Bool

  package init?(of folder: SystemFile) {
    self.init { fstatvfs(folder.descriptor, &$0) }
  }

  package init?(at folder: String) {
    self.init { statvfs(folder, &$0) }
  }

  /// Whether a folder is on btrfs, ZFS, bcachefs or APFS. They give each subvolume a device number
  /// of its own, although all draw on the same space.
  package static func hasSubvolumes(_ folder: SystemFile) -> Bool {
    #if os(Linux)
      [0x9123_683E, 0x2FC1_2FC1, 0xCA45_1A4E].contains(aion_file_system_type(folder.descriptor))
    #else
      var status = statfs()
      guard fstatfs(folder.descriptor, &status) == 0 else { return false }
      let name = withUnsafeBytes(of: status.f_fstypename) { Array($0.prefix { $0 != 0 }) }
      return ["apfs", "zfs"].contains(String(decoding: name, as: UTF8.self))
    #endif
  }

  /// Whether two subvolumes seem to draw on the same space. It is a guess: two empty disks of one
  /// size also look like that, until their contents differ.
  package static func isOneDisk(
    _ one: (capacity: Int, free: Int), _ other: (capacity: Int, free: Int)
  ) -> Bool {
    // Another thread may write between the two measurements.
    let tolerance = min(one.capacity / 100, 64 << 20)
    // ZFS gives each dataset its own size, and all the same free space.
    return one.free == other.free && one.free > 0
      || abs(one.capacity - other.capacity) <= tolerance && abs(one.free - other.free) <= tolerance
  }

  private init?(asking ask: (inout statvfs) -> Int32) {
    var status = statvfs()
    guard (try? SystemError.retrying { Int(ask(&status)) }) != nil else { return nil }
    func bytes(_ blocks: some BinaryInteger) -> Int {
      Int(min(Double(blocks) * Double(status.f_frsize), 0x1p56))
    }
    let free = bytes(status.f_bavail)
    let used = max(0, bytes(status.f_blocks) - bytes(status.f_bfree))
    space = status.f_blocks > 0 ? (used + free, free) : nil
    inodes = (UInt64(status.f_files), UInt64(status.f_favail))
    isReadOnly = UInt64(status.f_flag) & UInt64(ST_RDONLY) != 0
  }
}
