package import AionModel
import Synchronization

/// A file of an `InMemoryDisk`.
package final class InMemoryLogFile: LogFile {
  private let disk: InMemoryDisk
  /// Used only under the disk's lock.
  private let contents: FileContents
  package let path: String

  init(disk: InMemoryDisk, contents: FileContents, path: String) {
    self.disk = disk
    self.contents = contents
    self.path = path
  }

  /// Reads the bytes as programs see them, synced or not.
  package func read(
    into buffer: UnsafeMutableRawBufferPointer, at offset: ByteCount
  ) throws(FileError) -> ByteCount {
    // The lock's closure may not capture the buffer; the address does as well.
    let target = UInt(bitPattern: buffer.baseAddress)
    let room = buffer.count
    return try disk.state.withLock { (state) throws(FileError) in
      try state.check(.read, path)
      if state.faults.unreadable.contains(path) {
        throw FileError(.deviceFailure, .read, path: path)
      }
      let count = min(room, contents.bytes.count - offset.bytes)
      let range = offset..<(offset + ByteCount(max(0, count)))
      if state.faults.badSectors[path]?.overlaps(range) ?? false {
        throw FileError(.deviceFailure, .read, path: path)
      }
      let place = UnsafeMutableRawPointer(bitPattern: target)
      return contents.read(into: .init(start: place, count: room), at: offset)
    }
  }

  /// Writes bytes; fewer than offered if `InMemoryDisk.Faults` says so.
  package func write(
    _ bytes: UnsafeRawBufferPointer, at offset: ByteCount
  ) throws(FileError) -> ByteCount {
    let offered = [UInt8](bytes)
    return try disk.state.withLock { (state) throws(FileError) in
      try state.begin(.write, path)
      if state.faults.failsWrite { throw FileError(.deviceFailure, .write, path: path) }
      var count = offered.count
      if let longest = state.faults.longestWrite { count = min(count, max(1, longest.bytes)) }
      if let capacity = state.faults.capacity {
        let size = contents.bytes.count
        count = min(
          count, max(0, size - offset.bytes) + max(0, capacity.bytes - state.contents.used))
        guard count > 0 else { throw FileError(.noSpace, .write, path: path) }
      }
      contents.perform(.write(at: offset.bytes, Array(offered.prefix(count))), at: .zero)
      return ByteCount(count)
    }
  }

  /// Makes the bytes durable.
  package func sync() throws(FileError) {
    try disk.state.withLock { (state) throws(FileError) in
      try state.begin(.sync, path)
      if state.faults.failsSync {
        contents.forgetSome(&state.generator)
        throw FileError(.deviceFailure, .sync, path: path)
      }
      contents.sync(begun: .zero, done: .zero, present: .zero)
      contents.settle(by: .zero)
    }
  }

  /// Cuts the file, or extends it with zeros.
  package func truncate(to size: ByteCount) throws(FileError) {
    try disk.state.withLock { (state) throws(FileError) in
      try state.begin(.truncate, path)
      contents.perform(.truncate(to: size.bytes), at: .zero)
    }
  }

  /// The size as programs see it.
  package func size() throws(FileError) -> ByteCount {
    try disk.state.withLock { (state) throws(FileError) in
      try state.check(.size, path)
      return ByteCount(contents.bytes.count)
    }
  }
}
