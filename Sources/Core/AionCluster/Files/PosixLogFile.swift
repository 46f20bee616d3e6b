public import AionLog
public import AionModel
import Synchronization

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
  private let writeback = Mutex(Writeback())

  private struct Writeback {
    /// The bytes of the last `beginSync`, until the next sync.
    var range: Range<ByteCount>?
    /// When that call began, if syncs are measured.
    var start: SuspendingClock.Instant?
    var polling = WritebackPolling()
  }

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
    let start = writeback.withLock { $0.start.take() } ?? .now
    defer { syncs.add(start.duration(to: .now)) }
    try syncNow()
  }

  private func syncNow() throws(FileError) {
    pollWriteback()
    // Not repeated after EINTR either: an interrupted sync may have lost data.
    #if canImport(Darwin)
      let result = fcntl(descriptor, F_FULLFSYNC)
    #else
      let result = fdatasync(descriptor)
    #endif
    if result == -1 { throw FileError(errno, .sync, path: path) }
  }

  /// Begins to write these bytes to the disk (`sync_file_range`); only on Linux. From Linux 6.5 on,
  /// the next `sync` polls for the end of that write, for at most 50 µs.
  public func beginSync(of range: Range<ByteCount>) {
    #if os(Linux)
      guard !range.isEmpty else { return }
      writeback.withLock { ($0.range, $0.start) = (range, syncs == nil ? nil : .now) }
      aion_begin_writeback(descriptor, range.fileOffset, range.fileLength)
    #endif
  }

  private func pollWriteback() {
    #if os(Linux)
      writeback.withLock { writeback in
        guard let range = writeback.range.take(), !SystemCallFilter.isPresent else { return }
        writeback.polling.poll {
          let pages = aion_pages_in_writeback(descriptor, range.fileOffset, range.fileLength)
          return pages < 0 ? nil : pages > 0
        } now: {
          SuspendingClock.now
        }
      }
    #endif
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

  /// The size, preallocated zeros included.
  public func size() throws(FileError) -> ByteCount {
    var status = stat()
    _ = try retrying(.size, path) { Int(fstat(descriptor, &status)) }
    return ByteCount(Int(status.st_size))
  }
}

extension Range<ByteCount> {
  fileprivate var fileOffset: Int64 { Int64(lowerBound.bytes) }
  fileprivate var fileLength: Int64 { Int64(upperBound.bytes - lowerBound.bytes) }
}
