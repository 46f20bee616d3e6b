import AionFiles
import AionRPC
import Foundation
import NIOCore
import StoreEngine

/// The one log of a node: frames of a length, a checksum and records. One sync serves all shards.
///
/// `journal.length` says how much of it was synced. Without that, damage near the end would look
/// like a frame that a crash has torn.
struct Journal {
  private let path: String
  private var file: FileHandle?
  private var lengthFile: FileHandle?
  /// The bytes in the file, and those after its last rewriting.
  private var length = (now: 0, rewritten: 0)

  init(in directory: String) { path = "\(directory)/journal" }

  /// Whether rewriting would pay.
  var isLong: Bool { file == nil || length.now > 2 * length.rewritten + 16 << 20 }

  /// Damage is an error: a shorter log would vote without writes that it has acknowledged (7).
  func read() throws -> [DiskRecord] {
    guard FileManager.default.fileExists(atPath: path) else { return [] }
    var buffer = ByteBuffer(bytes: try Data(contentsOf: URL(fileURLWithPath: path)))
    var records: [DiskRecord] = []
    var end = 0
    var synced = try syncedLength()
    while let sum: UInt64 = buffer.readInteger(),
      var frame = buffer.readLengthPrefixedSlice(as: UInt32.self)
    {
      guard sum == TableRouting.hash(of: Array(buffer: frame)) else {
        if buffer.readableBytes > 0 { synced = .max }
        break
      }
      records += try frame.take() as [DiskRecord]
      end = buffer.readerIndex
    }
    guard end >= synced else {
      throw ClusterError.other(
        sqlState: "XX001", message: "\(path) is damaged; start the node with an empty directory")
    }
    return records
  }

  private func syncedLength() throws -> Int {
    guard FileManager.default.fileExists(atPath: path + ".length") else { return 0 }
    return ByteBuffer(bytes: try Data(contentsOf: URL(fileURLWithPath: path + ".length")))
      .getInteger(at: 0) ?? 0
  }

  /// It needs no sync of its own: after a power cut it may be behind, but never ahead.
  private func note(synced length: Int) throws {
    try lengthFile?.seek(toOffset: 0)
    try lengthFile?.write(contentsOf: Array(buffer: ByteBuffer(integer: length)))
  }

  mutating func append(_ records: [DiskRecord]) throws {
    guard !records.isEmpty else { return }
    var frame = ByteBuffer()
    var head = ByteBuffer()
    frame.put(records)
    let bytes = Array(buffer: frame)
    head.put(TableRouting.hash(of: bytes), UInt32(bytes.count))
    try file?.write(contentsOf: Array(buffer: head) + bytes)
    // On macOS, `synchronize()` would leave the records in the drive's cache.
    if let file { try SystemFile(file.fileDescriptor).syncData() }
    length.now += head.readableBytes + bytes.count
    try note(synced: length.now)
  }

  /// Replaces the file in one step.
  mutating func rewrite(as records: [DiskRecord]) throws {
    lengthFile = nil
    try Data().write(to: URL(fileURLWithPath: path + ".length"))
    let emptied = try FileHandle(forWritingTo: URL(fileURLWithPath: path + ".length"))
    try SystemFile(emptied.fileDescriptor).syncData()
    try Data().write(to: URL(fileURLWithPath: path + ".new"))
    file = try FileHandle(forWritingTo: URL(fileURLWithPath: path + ".new"))
    length.now = 0
    try append(records)
    length.rewritten = length.now
    guard rename(path + ".new", path) == 0 else { throw SystemError.last }
    try SystemFile.syncFolder(at: URL(fileURLWithPath: path).deletingLastPathComponent().path)
    lengthFile = emptied
    try note(synced: length.now)
  }
}
