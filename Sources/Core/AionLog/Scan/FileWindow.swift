import AionModel

/// A part of a file in memory that moves along with the reader.
///
/// It takes as much memory as one read, or as the longest record if that is longer.
final class FileWindow<File: LogFile> {
  private let readSize: Int

  let file: File
  private let buffer = ByteBuffer()
  private var start = 0
  private var count = 0
  /// Whether reading ahead has met bytes that the disk has lost. Each attempt to read them may take
  /// seconds, so only what is needed is read from then on.
  private var hasLostBytesAhead = false

  /// - Parameter readSize: the minimum number of bytes to read at once.
  init(_ file: File, readSize: ByteCount = .mebibytes(1)) {
    self.file = file
    self.readSize = readSize.bytes
  }

  /// The bytes at `offset`; fewer than requested only at the end of the file.
  ///
  /// They are valid until the next call.
  func bytes(at offset: ByteCount, count wanted: Int) throws(FileError) -> UnsafeRawBufferPointer {
    let from = offset.bytes
    if from < start || from + wanted > start + count {
      try fill(at: from, atLeast: wanted)
    }
    let available = max(0, min(wanted, start + count - from))
    guard available > 0 else { return UnsafeRawBufferPointer(start: nil, count: 0) }
    return UnsafeRawBufferPointer(
      rebasing: buffer.bytes[(from - start)..<(from - start + available)])
  }

  /// Discards the bytes in memory, so that changes by a running writer are seen.
  func refresh() { count = 0 }

  /// Reads ahead. If the disk has lost bytes further on, the ones before them are still read.
  private func fill(at offset: Int, atLeast wanted: Int) throws(FileError) {
    let page = 4_096
    var size = max(wanted, hasLostBytesAhead ? page - offset % page : readSize)
    count = 0
    let target = buffer.reserve(size)
    start = offset
    while count < wanted {
      let rest = UnsafeMutableRawBufferPointer(rebasing: target[count..<size])
      do throws(FileError) {
        let read = try file.read(into: rest, at: ByteCount(offset + count)).bytes
        if read == 0 { return }
        count += read
      } catch {
        guard error.isUnreadable, size > wanted else { throw error }
        size = wanted
        hasLostBytesAhead = true
      }
    }
  }
}
