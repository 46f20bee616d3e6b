import Foundation

/// Measures the disk alone: one thread appends a record and syncs it, again and again. The blocks
/// of the file were filled with zeros before.
struct PlainLoop {
  let path: String

  /// Writes records of 256 bytes.
  ///
  /// - Returns: synced records per second.
  func run(for duration: Duration) throws -> Double {
    let record = [UInt8](repeating: 7, count: 256)
    return try run(for: duration) { record }
  }

  /// The same with records that `next` makes, one for each write.
  func run(for duration: Duration, next: () throws -> [UInt8]) throws -> Double {
    let descriptor = open(path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw POSIXError(.init(rawValue: errno) ?? .EIO) }
    defer {
      close(descriptor)
      unlink(path)
    }
    let room = 16 << 20
    // In the same portions as the log: after one long write, syncs are slower.
    let zeros = [UInt8](repeating: 0, count: 64 << 10)
    for offset in stride(from: 0, to: room, by: zeros.count) {
      try write(zeros, to: descriptor, at: offset)
    }
    let clock = ContinuousClock()
    let start = clock.now
    var offset = 0
    var count = 0
    while clock.now - start < duration {
      let record = try next()
      if offset + record.count > room { offset = 0 }
      try write(record, to: descriptor, at: offset)
      offset += record.count
      count += 1
    }
    return Double(count) / (clock.now - start).seconds
  }

  private func write(_ bytes: [UInt8], to descriptor: Int32, at offset: Int) throws {
    let written = bytes.withUnsafeBytes {
      pwrite(descriptor, $0.baseAddress, $0.count, off_t(offset))
    }
    guard written == bytes.count, synchronize(descriptor) == 0 else {
      throw POSIXError(.init(rawValue: errno) ?? .EIO)
    }
  }

  private func synchronize(_ descriptor: Int32) -> Int32 {
    #if canImport(Glibc)
      fdatasync(descriptor)
    #else
      fcntl(descriptor, F_FULLFSYNC)
    #endif
  }
}

extension Duration {
  var seconds: Double { self / .seconds(1) }
}
