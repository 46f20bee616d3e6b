package import AionLog
package import AionModel
import Synchronization

/// A file that is read from the disk and whose changes stay in memory.
package final class ScratchFile: LogFile {
  package let path: String
  private let disk: PosixLogFile?
  private let changes = Mutex<Changes?>(nil)

  /// Written pages, by number.
  private struct Changes {
    var size: Int
    /// Bytes of the file on disk that are still valid.
    var kept: Int
    var pages: [Int: [UInt8]] = [:]
  }

  private static let page = 1 << 16

  init(_ disk: PosixLogFile?, path: String) {
    self.disk = disk
    self.path = path
    if disk == nil { changes.withLock { $0 = Changes(size: 0, kept: 0) } }
  }

  var isChanged: Bool { changes.withLock { $0 != nil } }

  package func read(
    into buffer: UnsafeMutableRawBufferPointer, at offset: ByteCount
  ) throws(FileError) -> ByteCount {
    try changes.withLock { (changes) throws(FileError) in
      guard let changes else { return try disk?.read(into: buffer, at: offset) ?? .zero }
      let count = min(buffer.count, changes.size - offset.bytes)
      guard count > 0 else { return .zero }
      // Reads to the end of a page at most; the caller repeats the call for the rest.
      let number = offset.bytes / Self.page
      let start = offset.bytes % Self.page
      let portion = min(count, Self.page - start)
      let bytes = try page(number, of: changes)[start..<(start + portion)]
      buffer.copyBytes(from: bytes)
      return ByteCount(portion)
    }
  }

  package func write(
    _ bytes: UnsafeRawBufferPointer, at offset: ByteCount
  ) throws(FileError) -> ByteCount {
    try change { (changes) throws(FileError) in
      let number = offset.bytes / Self.page
      let start = offset.bytes % Self.page
      let portion = min(bytes.count, Self.page - start)
      var page = try page(number, of: changes)
      page.replaceSubrange(start..<(start + portion), with: bytes[..<portion])
      changes.pages[number] = page
      changes.size = max(changes.size, offset.bytes + portion)
      return ByteCount(portion)
    }
  }

  package func sync() {}

  package func truncate(to size: ByteCount) throws(FileError) {
    try change { (changes) throws(FileError) in
      let (last, length) = size.bytes.quotientAndRemainder(dividingBy: Self.page)
      if let page = changes.pages[last] {
        let zeros = [UInt8](repeating: 0, count: Self.page - length)
        changes.pages[last] = page[..<length] + zeros
      }
      for number in changes.pages.keys where number > last { changes.pages[number] = nil }
      changes.kept = min(changes.kept, size.bytes)
      changes.size = size.bytes
    }
  }

  package func size() throws(FileError) -> ByteCount {
    if let size = changes.withLock({ $0?.size }) { return ByteCount(size) }
    return try disk?.size() ?? .zero
  }

  private func change<Answer>(
    _ body: (inout Changes) throws(FileError) -> Answer
  ) throws(FileError) -> Answer {
    try changes.withLock { (stored) throws(FileError) in
      let size = try disk?.size().bytes ?? 0
      var changes = stored ?? Changes(size: size, kept: size)
      defer { stored = changes }
      return try body(&changes)
    }
  }

  /// The current content of a page, with zeros beyond the end of the file.
  private func page(_ number: Int, of changes: Changes) throws(FileError) -> [UInt8] {
    if let page = changes.pages[number] { return page }
    var page = [UInt8](repeating: 0, count: Self.page)
    guard let disk else { return page }
    let start = number * Self.page
    let wanted = min(Self.page, changes.kept - start)
    var filled = 0
    while filled < wanted {
      let count = try disk.fill(&page, from: filled, upTo: wanted, at: start)
      if count == 0 { break }
      filled += count
    }
    return page
  }
}

extension PosixLogFile {
  fileprivate func fill(
    _ page: inout [UInt8], from filled: Int, upTo wanted: Int, at start: Int
  ) throws(FileError) -> Int {
    let result = page.withUnsafeMutableBytes { buffer in
      let rest = UnsafeMutableRawBufferPointer(rebasing: buffer[filled..<wanted])
      return Result { () throws(FileError) in try read(into: rest, at: ByteCount(start + filled)) }
    }
    return try result.get().bytes
  }
}
