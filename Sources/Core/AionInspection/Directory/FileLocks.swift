/// The files and directories that are locked with `flock`, as Linux lists them in `/proc/locks`.
package struct FileLocks: Sendable {
  /// A file. The inode number identifies it only together with the device of the file system.
  private struct Place: Hashable {
    var device: Device
    var inode: UInt64
  }

  package struct Device: Hashable, Sendable {
    var major: UInt32
    var minor: UInt32
  }

  /// A mounted file system.
  package struct Mount: Sendable {
    /// On Btrfs, `stat` reports another device for each subvolume.
    package let device: Device
    /// Whether only this machine can lock its files.
    package let isLocal: Bool
  }

  private var locked: Set<Place> = []

  /// - Parameter text: Lines such as `1: FLOCK  ADVISORY  WRITE 812 fe:00:1163682 0 EOF`, with the
  ///   device in hexadecimal.
  package init(_ text: String) {
    for line in text.split(separator: "\n") {
      let fields = line.split(separator: " ")
      guard fields.contains("FLOCK") else { continue }
      for field in fields {
        let parts = field.split(separator: ":")
        guard parts.count == 3, let major = UInt32(parts[0], radix: 16),
          let minor = UInt32(parts[1], radix: 16), let inode = UInt64(parts[2])
        else { continue }
        locked.insert(Place(device: Device(major: major, minor: minor), inode: inode))
      }
    }
  }

  package func contains(_ inode: UInt64, on device: Device) -> Bool {
    locked.contains(Place(device: device, inode: inode))
  }
}

extension FileLocks.Mount {
  private static let localKinds: Set<Substring> = [
    "ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "tmpfs", "overlay", "vfat",
    "exfat", "ntfs3", "squashfs", "erofs", "iso9660",
  ]

  /// - Parameters:
  ///   - mount: The number of the mount, which `/proc/self/fdinfo` gives for an open file.
  ///   - mounts: `/proc/self/mountinfo`, with lines such as `29 1 254:0 / / rw - ext4 /dev/vda rw`.
  package init?(_ mount: Substring, in mounts: String) {
    for line in mounts.split(separator: "\n") {
      let fields = line.split(separator: " ")
      guard fields.count > 3, fields[0] == mount else { continue }
      let numbers = fields[2].split(separator: ":").map { UInt32($0) }
      guard numbers.count == 2, let major = numbers[0], let minor = numbers[1] else { return nil }
      let kind = fields.drop { $0 != "-" }.dropFirst().first ?? ""
      self.init(
        device: FileLocks.Device(major: major, minor: minor),
        isLocal: Self.localKinds.contains(kind))
      return
    }
    return nil
  }
}
