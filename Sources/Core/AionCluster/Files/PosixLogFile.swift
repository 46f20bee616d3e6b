public import AionLog
public import AionModel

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

/// An open file of the operating system.
public final class PosixLogFile: LogFile {
  let descriptor: Int32
  /// The path at which the file was opened, for messages.
  public let path: String
  private let syncs: SyncHistogram?
  private let reserve: DescriptorReserve?

  /// Takes over an open descriptor.
  init(
    descriptor: Int32, path: String, syncs: SyncHistogram? = nil,
    reserve: DescriptorReserve? = nil
  ) {
    self.descriptor = descriptor
    self.path = path
    self.syncs = syncs
    self.reserve = reserve
  }

  deinit {
    if let reserve { reserve.end(descriptor) } else { close(descriptor) }
  }

  /// Reads bytes (`pread`). Returns 0 only at the end of the file.
  public func read(
    into buffer: UnsafeMutableRawBufferPointer, at offset: ByteCount
  ) throws(FileError) -> ByteCount {
    let count = try retrying(.read, path) {
      pread(descriptor, buffer.baseAddress, buffer.count, off_t(offset.bytes))
    }
    return ByteCount(count)
  }

  /// Writes bytes (`pwrite`). May write fewer than it was given, and returns their number.
  public func write(
    _ bytes: UnsafeRawBufferPointer, at offset: ByteCount
  ) throws(FileError) -> ByteCount {
    let count = try retrying(.write, path) {
      pwrite(descriptor, bytes.baseAddress, bytes.count, off_t(offset.bytes))
    }
    // A file system that writes nothing and reports no error would cause an endless loop.
    guard count > 0 || bytes.isEmpty else { throw FileError(.io(EIO), .write, path: path) }
    return ByteCount(count)
  }

  /// Makes everything that was written durable: `fdatasync`, and on Darwin `F_FULLFSYNC`, because
  /// `fsync` leaves the data in the drive's cache there.
  public func sync() throws(FileError) {
    guard let syncs else { return try syncNow() }
    let start = SuspendingClock.now
    defer { syncs.add(start.duration(to: .now)) }
    try syncNow()
  }

  private func syncNow() throws(FileError) {
    // Not repeated after EINTR either: an interrupted sync may have lost data.
    #if canImport(Darwin)
      let result = fcntl(descriptor, F_FULLFSYNC)
    #else
      let result = fdatasync(descriptor)
    #endif
    if result == -1 { throw FileError(errno, .sync, path: path) }
  }

  /// Begins to write complete pages to the disk (`sync_file_range`); only on Linux.
  public func beginWriteback(before end: ByteCount) {
    #if os(Linux)
      // The next write would change the last page again. A length of 0 would mean the whole file.
      let length = end.bytes - end.bytes % 4_096
      if length > 0 { aion_begin_writeback(descriptor, 0, Int64(length)) }
    #endif
  }

  /// Changes the size of the file (`ftruncate`).
  public func truncate(to size: ByteCount) throws(FileError) {
    _ = try retrying(.truncate, path) { Int(ftruncate(descriptor, off_t(size.bytes))) }
  }

  /// Takes the blocks for this size, without writing them; only on Linux.
  func allocate(_ size: ByteCount) throws(FileError) {
    #if os(Linux)
      let number = posix_fallocate(descriptor, 0, off_t(size.bytes))
      if number != 0 { throw FileError(number, .write, path: path) }
    #endif
  }

  /// The size, preallocated zeros included.
  public func size() throws(FileError) -> ByteCount {
    var status = stat()
    _ = try retrying(.size, path) { Int(fstat(descriptor, &status)) }
    return ByteCount(Int(status.st_size))
  }
}
