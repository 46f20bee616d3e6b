import AionFiles
package import AionLog
package import AionModel

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// An open file of the operating system.
package final class PosixLogFile: LogFile {
  let descriptor: Int32
  /// The path at which the file was opened, for messages.
  package let path: String
  private let syncs: SyncHistogram?
  private let reserve: DescriptorReserve?

  var system: SystemFile { SystemFile(descriptor) }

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
  package func read(
    into buffer: UnsafeMutableRawBufferPointer, at offset: ByteCount
  ) throws(FileError) -> ByteCount {
    let count = try retrying(.read, path) {
      pread(descriptor, buffer.baseAddress, buffer.count, off_t(offset.bytes))
    }
    return ByteCount(count)
  }

  /// Writes bytes (`pwrite`). May write fewer than it was given, and returns their number.
  package func write(
    _ bytes: UnsafeRawBufferPointer, at offset: ByteCount
  ) throws(FileError) -> ByteCount {
    let count = try retrying(.write, path) {
      pwrite(descriptor, bytes.baseAddress, bytes.count, off_t(offset.bytes))
    }
    // A file system that writes nothing and reports no error would cause an endless loop.
    guard count > 0 || bytes.isEmpty else { throw FileError(.deviceFailure, .write, path: path) }
    return ByteCount(count)
  }

  /// Makes everything that was written durable: `fdatasync`, and on Darwin `F_FULLFSYNC`, because
  /// `fsync` leaves the data in the drive's cache there.
  package func sync() throws(FileError) {
    guard let syncs else { return try syncNow() }
    let start = SuspendingClock.now
    defer { syncs.add(start.duration(to: .now)) }
    try syncNow()
  }

  private func syncNow() throws(FileError) {
    do { try system.syncData() } catch { throw FileError(system: error, .sync, path: path) }
  }

  /// Begins to write complete pages to the disk (`sync_file_range`); only on Linux.
  package func beginWriteback(before end: ByteCount) {
    // The next write would change the last page again.
    system.beginWriteback(ofFirst: end.bytes - end.bytes % 4_096)
  }

  /// Changes the size of the file (`ftruncate`).
  package func truncate(to size: ByteCount) throws(FileError) {
    do { try system.resize(to: size.bytes) } catch {
      throw FileError(system: error, .truncate, path: path)
    }
  }

  /// The size, preallocated zeros included.
  package func size() throws(FileError) -> ByteCount {
    var status = stat()
    _ = try retrying(.size, path) { Int(fstat(descriptor, &status)) }
    return ByteCount(Int(status.st_size))
  }
}
