import AionModel

/// A write that failed before all bytes were written.
struct IncompleteWrite: Error {
  /// The number of bytes that may have reached the file.
  var written: ByteCount
  var cause: FileError
}

extension LogFile {
  /// Writes all of `bytes`, in several writes if necessary.
  func writeAll(_ bytes: UnsafeRawBufferPointer, at offset: ByteCount) throws(IncompleteWrite) {
    var written = 0
    while written < bytes.count {
      let rest = UnsafeRawBufferPointer(rebasing: bytes[written...])
      do throws(FileError) {
        written += try write(rest, at: offset + ByteCount(written)).bytes
      } catch {
        throw IncompleteWrite(written: ByteCount(written), cause: error)
      }
    }
  }

  /// Writes the contents of a new file, and syncs them.
  package func fill(with bytes: [UInt8]) throws(FileError) {
    try fill(withChunks: CollectionOfOne(bytes))
  }

  package func fill(withChunks chunks: some Sequence<[UInt8]>) throws(FileError) {
    var end = ByteCount.zero
    for chunk in chunks {
      // Syncs of the log would wait behind one sync of a large file.
      if end > .zero { beginWriteback(before: end) }
      do throws(IncompleteWrite) {
        try chunk.withBytes { (raw) throws(IncompleteWrite) in try writeAll(raw, at: end) }
      } catch {
        throw error.cause
      }
      end += ByteCount(chunk.count)
    }
    try sync()
  }

  /// Overwrites `range` with zeros.
  func writeZeros(_ range: Range<ByteCount>) throws(IncompleteWrite) {
    let zeros = ZeroPage.shared
    var position = range.lowerBound
    while position < range.upperBound {
      let count = min(zeros.bytes.count, (range.upperBound - position).bytes)
      let portion = UnsafeRawBufferPointer(rebasing: zeros.bytes[..<count])
      do throws(IncompleteWrite) {
        try writeAll(portion, at: position)
      } catch {
        let before = position - range.lowerBound
        throw IncompleteWrite(written: before + error.written, cause: error.cause)
      }
      position += ByteCount(count)
    }
  }

  /// Fills `buffer` with the bytes from `offset` on; fewer only at the end of the file.
  func readFully(
    into buffer: UnsafeMutableRawBufferPointer, at offset: ByteCount
  ) throws(FileError) -> ByteCount {
    var filled = 0
    while filled < buffer.count {
      let rest = UnsafeMutableRawBufferPointer(rebasing: buffer[filled...])
      let count = try read(into: rest, at: offset + ByteCount(filled)).bytes
      if count == 0 { break }
      filled += count
    }
    return ByteCount(filled)
  }
}

/// 64 KiB of zeros, allocated once. Linux caches a larger write in larger units, which makes every
/// later sync of a few bytes in them slower.
private final class ZeroPage: Sendable {
  static let shared = ZeroPage()

  // The bytes are never written after `init` and never freed: the process has one such page.
  nonisolated(unsafe) let bytes: UnsafeRawBufferPointer

  private init() {
    let page = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 16, alignment: 4096)
    page.initializeMemory(as: UInt8.self, repeating: 0)
    bytes = UnsafeRawBufferPointer(page)
  }
}
