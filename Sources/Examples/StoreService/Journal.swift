import AionRPC
import Foundation
import NIOCore
import StoreEngine

/// The one file of a node: frames of a length, a checksum and records. One sync serves all shards.
struct Journal {
  private let path: String
  private var file: FileHandle?
  /// The bytes in the file, and those after its last rewriting.
  private var length = (now: 0, rewritten: 0)

  init(in directory: String) { path = "\(directory)/journal" }

  /// Whether rewriting would pay.
  var isLong: Bool { file == nil || length.now > 2 * length.rewritten + 16 << 20 }

  /// A crash can tear the last frame only. Other damage is an error: going on would forget writes.
  func read() throws -> [DiskRecord] {
    guard FileManager.default.fileExists(atPath: path) else { return [] }
    var buffer = ByteBuffer(bytes: try Data(contentsOf: URL(fileURLWithPath: path)))
    var records: [DiskRecord] = []
    while let sum: UInt64 = buffer.readInteger(),
      var frame = buffer.readLengthPrefixedSlice(as: UInt32.self)
    {
      guard sum == TableRouting.hash(of: Array(buffer: frame)) else {
        if buffer.readableBytes == 0 { break }
        throw ClusterError.other(
          sqlState: "XX001", message: "\(path) is damaged; start the node with an empty directory")
      }
      records += try frame.take() as [DiskRecord]
    }
    return records
  }

  mutating func append(_ records: [DiskRecord]) throws {
    guard !records.isEmpty else { return }
    var (frame, head) = (ByteBuffer(), ByteBuffer())
    frame.put(records)
    let bytes = Array(buffer: frame)
    head.put(TableRouting.hash(of: bytes), UInt32(bytes.count))
    try file?.write(contentsOf: Array(buffer: head) + bytes)
    try file?.synchronize()
    length.now += bytes.count
  }

  /// Replaces the file in one step.
  mutating func rewrite(as records: [DiskRecord]) throws {
    try Data().write(to: URL(fileURLWithPath: path + ".new"))
    file = try FileHandle(forWritingTo: URL(fileURLWithPath: path + ".new"))
    length.now = 0
    try append(records)
    length.rewritten = length.now
    let folder = open(URL(fileURLWithPath: path).deletingLastPathComponent().path, O_RDONLY)
    defer { close(folder) }
    guard rename(path + ".new", path) == 0, fsync(folder) == 0 else {
      throw POSIXError(POSIXErrorCode(rawValue: errno) ?? .EIO)
    }
  }
}
