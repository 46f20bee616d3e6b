/// The size of the disk that has a node's copies, and how much of it is free.
public struct DiskSpace: Hashable, Sendable, Codable {
  /// The used and the free bytes together; at least 1.
  public let capacity: ByteCount
  /// From 0 to `capacity`.
  public let free: ByteCount

  /// Values outside their ranges are clamped, and the capacity to 64 PiB.
  public init(capacity: ByteCount, free: ByteCount) {
    self.capacity = min(max(capacity, 1), ByteCount(1 << 56))
    self.free = min(max(free, .zero), self.capacity)
  }

  /// By copies, and by all other files on the disk.
  public var used: ByteCount { capacity - free }

  /// Rounded up, as `df` does it.
  package var percentUsed: Int { (used.bytes * 100 + capacity.bytes - 1) / capacity.bytes }

  /// A disk that is out of inodes takes no copy either, so it is as full as the scarcer of the two.
  ///
  /// - Parameter total: Zero if the file system has no such limit.
  package func limited(toInodes left: UInt64, of total: UInt64) -> DiskSpace {
    // Until then the bytes say more about how many copies fit.
    guard left < total / 2 else { return self }
    let share = ByteCount(Int(Double(capacity.bytes) * Double(left) / Double(total)))
    return DiskSpace(capacity: capacity, free: min(free, share))
  }

  /// Decodes it, and clamps the values as the other initializer does.
  public init(from decoder: any Decoder) throws {
    let values = try decoder.container(keyedBy: CodingKeys.self)
    self.init(
      capacity: try values.decode(ByteCount.self, forKey: .capacity),
      free: try values.decode(ByteCount.self, forKey: .free))
  }
}
