import AionModel

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The file in an engine's directory that has the number of its disk, in decimal digits. Its lock
/// keeps a second process out of the directory.
final class DiskMark: Sendable {
  let id: DiskID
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
      throw failure("is damaged; start the node with an empty directory")
    }
    (id, self.descriptor) = (DiskID(number), descriptor)
  }

  func unlock() { flock(descriptor, LOCK_UN) }

  deinit { close(descriptor) }
}
