package import AionLog
package import AionModel

/// An open file of a `SimulatedDisk`.
package final class SimulatedFile: LogFile {
  private let disk: SimulatedDisk
  let contents: FileContents
  package let path: String

  init(_ contents: FileContents, path: String, on disk: SimulatedDisk) {
    self.disk = disk
    self.contents = contents
    self.path = path
  }

  /// Reads what programs see, synced or not.
  package func read(
    into buffer: UnsafeMutableRawBufferPointer, at offset: ByteCount
  ) throws(FileError) -> ByteCount {
    try disk.begin(.read, path)
    return contents.read(into: buffer, at: offset)
  }

  /// Writes bytes; fewer than requested if the disk becomes full.
  package func write(
    _ bytes: UnsafeRawBufferPointer, at offset: ByteCount
  ) throws(FileError) -> ByteCount {
    try disk.begin(.write, path)
    let fresh = max(0, offset.bytes + bytes.count - contents.bytes.count)
    let count = bytes.count - max(0, fresh - disk.room)
    guard count > 0 else {
      disk.tally.refusedForRoom += 1
      throw FileError(.noSpace, .write, path: path)
    }
    contents.perform(.write(at: offset.bytes, [UInt8](bytes.prefix(count))), at: disk.time.onDisk)
    return ByteCount(count)
  }

  /// Makes the bytes durable, once the sync has taken its time.
  package func sync() throws(FileError) {
    do throws(FileError) { try disk.beginSync(path) } catch {
      // The system may drop any change that it could not write, and does not try again.
      contents.forgetSome(&disk.generator)
      throw error
    }
    let begun = disk.time
    disk.passSync()
    contents.sync(begun: begun.onDisk, done: disk.time.onDisk, present: disk.present.onDisk)
  }

  /// Shortens the file, or extends it with zeros.
  package func truncate(to size: ByteCount) throws(FileError) {
    try disk.begin(.truncate, path)
    contents.perform(.truncate(to: size.bytes), at: disk.time.onDisk)
  }

  /// The size that programs see.
  package func size() throws(FileError) -> ByteCount { ByteCount(contents.bytes.count) }
}
