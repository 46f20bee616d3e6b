import AionFiles
package import AionLeadership
package import AionModel
import NIOCore

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The file `aion-inventory`: a frame with the whole inventory, and one for each change since. A
/// frame is its length, the CRC-32C of that length, the CRC-32C of its message, and the message.
package struct InventoryFile: Sendable {
  package private(set) var inventory = Inventory()
  package private(set) var exists = false
  private let directory: String
  private let node: NodeID
  /// The bytes that may be appended before the file is written anew. Zero while its end may be
  /// torn.
  private var room = 0

  private var path: String { "\(directory)/aion-inventory" }

  /// Reads the file, if there is one. The caller has locked the directory.
  package init(in directory: String, of node: NodeID) throws(ClusterError) {
    self.directory = directory
    self.node = node
    guard var rest = try contents() else { return }
    var owner = node
    while let frame = try nextFrame(of: &rest) {
      exists = true
      owner = frame.node
      inventory.apply(frame.change)
    }
    guard exists else { throw damage("is damaged") }
    guard owner == node || inventory.entries.isEmpty else {
      throw failure(
        "is of node \(owner); start it under that name, or give \(node) its own directory")
    }
  }

  /// Returns once the change is on disk.
  package mutating func save(_ change: Inventory.Change) throws(ClusterError) {
    inventory.apply(change)
    let added = frame(of: change)
    let left = exchange(&room, with: 0) - added.count
    if left >= 0, access(path, F_OK) == 0 {
      try append(added)
      room = left
      return
    }
    var all = Inventory.Change(mark: inventory.mark)
    all.stamp = inventory.stamp
    all.entries = inventory.entries.sorted { $0.key < $1.key }.map { ($0, $1) }
    let whole = frame(of: all)
    let file = AtomicFile(path, mode: 0o644, durability: .required, temporary: path + ".new")
    do { try file.replace(by: whole) } catch { throw failure(to: "written", error) }
    room = whole.count + 1 << 16
  }

  /// Without it, a lost copy could pass for an empty one.
  func damage(_ problem: String) -> ClusterError {
    failure(
      "\(problem); if the other voters of its shards run, move it and aion-disk aside. The node "
        + "then keeps its copies, which count again once they have caught up")
  }

  private func frame(of change: Inventory.Change) -> [UInt8] {
    let message = InventoryFrame(node: node, change: change).encoded()
    var head = ByteBuffer(integer: UInt32(message.count))
    head.writeInteger(head.withUnsafeReadableBytes(checksum))
    head.writeInteger(message.withUnsafeBytes(checksum))
    return Array(buffer: head) + message
  }

  /// Nil at the end. A crash can tear the last frame, which no call of the engine has relied on.
  private func nextFrame(of rest: inout ByteBuffer) throws(ClusterError) -> InventoryFrame? {
    guard !rest.readableBytesView.allSatisfy({ $0 == 0 }),
      let (length, headSum, sum) = rest.readMultipleIntegers(as: (UInt32, UInt32, UInt32).self)
    else { return nil }
    guard ByteBuffer(integer: length).withUnsafeReadableBytes(checksum) == headSum else {
      // A tear in the head leaves zeros on one side of it, and no frame after it.
      let isTorn = rest.readableBytesView.allSatisfy { $0 == 0 } || length == 0 && !hasHead(rest)
      guard isTorn else { throw damage("is damaged") }
      return nil
    }
    guard let message = rest.readBytes(length: Int(length)) else { return nil }
    let isWhole = message.withUnsafeBytes(checksum) == sum
    if !isWhole, rest.readableBytes == 0 { return nil }
    guard isWhole, let frame = try? InventoryFrame(decoding: message) else {
      throw damage("is damaged")
    }
    return frame
  }

  private func hasHead(_ bytes: ByteBuffer) -> Bool {
    bytes.readableBytesView.indices.dropLast(7).contains { start in
      bytes.getSlice(at: start, length: 4)?.withUnsafeReadableBytes(checksum)
        == bytes.getInteger(at: start + 4, as: UInt32.self)
    }
  }

  private func contents() throws(ClusterError) -> ByteBuffer? {
    do { return ByteBuffer(bytes: try SystemFile.contents(of: path)) } catch {
      guard error.meaning == .notFound else { throw failure(to: "read", error) }
      return nil
    }
  }

  private func append(_ bytes: [UInt8]) throws(ClusterError) {
    do throws(SystemError) {
      try SystemFile.with(path, flags: O_WRONLY | O_APPEND) { file throws(SystemError) in
        try file.writeAll(bytes)
        try file.syncAll()
      }
    } catch {
      throw failure(to: "written", error)
    }
  }

  private func failure(to action: String, _ error: SystemError = .last) -> ClusterError {
    failure("cannot be \(action): \(error)")
  }

  private func failure(_ problem: String) -> ClusterError {
    .other(sqlState: "58030", message: "\(path.shown) \(problem)")
  }
}
