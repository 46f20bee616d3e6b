#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

extension SystemFile {
  /// Grows a file without content, so that it takes this much of its disk.
  ///
  /// Where the system allocates no blocks (macOS), or only says so (ZFS), the file is filled with
  /// random bytes. Zeros would be compressed to nothing.
  ///
  /// - Parameter limit: The most bytes that one call writes. The next call goes on.
  package func holdBlocks(
    for size: Int, writingAtMost limit: Int,
    allocate: (SystemFile, Int) throws(SystemError) -> Void = Self.allocate
  ) throws(SystemError) {
    let held = try heldBytes()
    guard held < size else { return }
    do throws(SystemError) {
      try allocate(self, size)
      if try heldBytes() >= size { return }
    } catch {
      guard error.meaning == .notOffered else { throw error }
    }
    try resize(to: held)
    try writeAll(Self.noise(min(size - held, limit)), at: held)
  }

  package static func allocate(_ file: SystemFile, _ size: Int) throws(SystemError) {
    #if os(Linux)
      let number = posix_fallocate(file.descriptor, 0, off_t(size))
      if number != 0 { throw SystemError(number) }
    #else
      throw SystemError(ENOTSUP)
    #endif
  }

  /// The size of the file; zero if it is sparse.
  private func heldBytes() throws(SystemError) -> Int {
    var status = stat()
    try SystemError.retrying { Int(fstat(descriptor, &status)) }
    let size = Int(status.st_size)
    if Int(status.st_blocks) * 512 >= size { return size }
    // ZFS counts written blocks only seconds later. A file that ends in random bytes was written.
    var end: UInt64 = 0
    try SystemError.retrying { pread(descriptor, &end, 8, off_t(max(0, size - 8))) }
    return end == 0 ? 0 : size
  }

  /// Marsaglia's xorshift. The system's generator would cost a call for each word.
  private static func noise(_ count: Int) -> [UInt8] {
    var word = UInt64.random(in: 1...UInt64.max)
    let words = (0...count / 8).map { _ -> UInt64 in
      word ^= word << 13
      word ^= word >> 7
      word ^= word << 17
      return word
    }
    return words.withUnsafeBytes { Array(UnsafeRawBufferPointer(rebasing: $0[..<count])) }
  }
}
