import AionLeadership
import AionModel

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The file in an engine's directory that has the number of its disk, in decimal digits. Its lock
/// keeps a second process out of the directory. A tab after the number, which release 0.3.0
/// ignores, says that the disk has an inventory.
final class DiskMark: Sendable {
  /// As the file had it when it was opened.
  let id: DiskID
  private let directory: String
  private let isNew: Bool
  private let hadInventory: Bool
  private let descriptor: Int32

  /// Creates the file if there is none.
  init(in directory: String) throws(ClusterError) {
    let path = "\(directory)/aion-disk"
    let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o644)
    func failure(_ problem: String) -> ClusterError {
      close(descriptor)
      return .other(sqlState: "58030", message: "\(path.shown) \(problem)")
    }
    var reason: String { String(cString: strerror(errno)) }
    guard descriptor >= 0 else { throw failure("cannot be opened: \(reason)") }
    guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
      throw failure("is locked: another process uses the directory; stop that one first")
    }
    var bytes = [UInt8](repeating: 0, count: 64)
    let count = read(descriptor, &bytes, bytes.count)
    guard count >= 0 else { throw failure("cannot be read: \(reason)") }
    var text = String(decoding: bytes.prefix(count), as: UTF8.self).filter { !$0.isWhitespace }
    if count == 0 {
      text = String(UInt64.random(in: 1...UInt64.max))
      let folder = open(directory, O_RDONLY | O_CLOEXEC)
      defer { close(folder) }
      guard write(descriptor, text + "\n", text.count + 1) == text.count + 1,
        fsync(descriptor) == 0,
        fsync(folder) == 0
      else { throw failure("cannot be written: \(reason)") }
    }
    guard let number = UInt64(text), number > 0 else {
      throw failure("is damaged; delete it. The node then counts as one with a new disk")
    }
    id = DiskID(number)
    self.descriptor = descriptor
    self.directory = directory
    isNew = count == 0
    hadInventory = bytes.contains(UInt8(ascii: "\t"))
  }

  /// Creates the inventory if the disk has never had one.
  func inventory(of node: NodeID, hasCopies: Bool) throws(ClusterError) -> InventoryFile {
    var file = try InventoryFile(in: directory, of: node)
    guard !hadInventory else {
      guard file.exists else { throw file.damage("is missing") }
      return file
    }
    try file.save(.init(mark: file.inventory.mark ?? (isNew && hasCopies ? ClusterMark() : nil)))
    guard write(descriptor, "\t", 1) == 1, fsync(descriptor) == 0 else { throw writeFailure }
    return file
  }

  /// Makes it another disk, whose copies vote only once they have caught up.
  func renew() throws(ClusterError) -> DiskID {
    // With twenty digits it covers any earlier number, so one write within a sector replaces that.
    let number = UInt64.random(in: 10_000_000_000_000_000_000...UInt64.max)
    let text = "\(number)\n\t"
    guard pwrite(descriptor, text, text.count, 0) == text.count,
      ftruncate(descriptor, off_t(text.count)) == 0, fsync(descriptor) == 0
    else { throw writeFailure }
    return DiskID(number)
  }

  private var writeFailure: ClusterError {
    let reason = String(cString: strerror(errno))
    return .other(
      sqlState: "58030", message: "\(directory.shown)/aion-disk cannot be written: \(reason)")
  }

  /// As `df` counts it: the blocks that only root may use are no part of the capacity. Nil if the
  /// file system does not say. XFS shows a project's quota only for a directory, not for a file.
  func measureSpace() -> DiskSpace? {
    var status = statvfs()
    guard statvfs(directory, &status) == 0, status.f_blocks > 0 else { return nil }
    func bytes(_ blocks: some BinaryInteger) -> ByteCount {
      ByteCount(Int(min(Double(blocks) * Double(status.f_frsize), 0x1p56)))
    }
    let free = bytes(status.f_bavail)
    return DiskSpace(capacity: bytes(status.f_blocks) - bytes(status.f_bfree) + free, free: free)
      .limited(toInodes: UInt64(status.f_favail), of: UInt64(status.f_files))
  }

  func unlock() { flock(descriptor, LOCK_UN) }

  deinit { close(descriptor) }
}
