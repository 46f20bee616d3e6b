package import AionModel

/// The operations that the log needs on an open file.
///
/// One writer and any number of readers may use a file at the same time. Two writes never overlap.
/// The file closes when its last reference is released.
package protocol LogFile: AnyObject, Sendable {
  /// The path, for messages.
  var path: String { get }

  /// Reads up to `buffer.count` bytes at `offset`. Returns 0 only at or after the end of the file.
  func read(
    into buffer: UnsafeMutableRawBufferPointer, at offset: ByteCount
  ) throws(FileError) -> ByteCount

  /// Writes a prefix of `bytes` at `offset` and returns its length, which is at least one byte.
  ///
  /// The bytes are durable once `sync` has returned.
  func write(_ bytes: UnsafeRawBufferPointer, at offset: ByteCount) throws(FileError) -> ByteCount

  /// Makes all earlier writes and truncations durable.
  ///
  /// After a failure, the state of those writes on the disk is unknown. Callers do not retry.
  func sync() throws(FileError)

  /// Begins to move the bytes before `end` to the disk, so that the next `sync` has less to do. It
  /// makes nothing durable, and leaves errors to that sync. By default it does nothing.
  func beginWriteback(before end: ByteCount)

  /// Cuts the file, or extends it with zeros. Durable after `sync`.
  func truncate(to size: ByteCount) throws(FileError)

  /// The size of the file, including preallocated zeros.
  func size() throws(FileError) -> ByteCount
}

extension LogFile {
  /// Does nothing.
  package func beginWriteback(before end: ByteCount) {}
}
