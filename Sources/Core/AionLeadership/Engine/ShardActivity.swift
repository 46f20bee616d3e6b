public import AionModel

/// Slow work of a replica, with a counter of its progress: "copying, 3.1 of 8 GiB". While the
/// counter rises, the control plane waits for the replica. See `ShardHost.report(_:of:)`.
public struct ShardActivity: Hashable, Sendable, CustomStringConvertible {
  /// Such as "copying" or "replaying its log". It is cut to 64 bytes.
  public let name: String
  /// It counts as progress when it is above all earlier values under this name and epoch.
  public let done: UInt64
  /// Nil if it is not known. It is only shown.
  public let total: UInt64?
  /// Whether the numbers are shown as sizes.
  public let countsBytes: Bool

  /// Work that is counted in any unit, such as records or files.
  public init(_ name: String, done: UInt64, of total: UInt64? = nil) {
    self.init(name, done: done, of: total, countsBytes: false)
  }

  /// Work that is counted in bytes.
  public init(_ name: String, bytes: ByteCount, of total: ByteCount? = nil) {
    self.init(
      name, done: UInt64(clamping: bytes.bytes), of: total.map { UInt64(clamping: $0.bytes) },
      countsBytes: true)
  }

  package init(_ name: String, done: UInt64, of total: UInt64?, countsBytes: Bool) {
    self.name = name.cut(to: ByteCount(64))
    self.done = done
    self.total = total
    self.countsBytes = countsBytes
  }

  public var description: String {
    guard let total else { return "\(name), \(shown(done))" }
    let words = shown(done).split(separator: " ")
    let hasSameUnit = words.last == shown(total).split(separator: " ").last
    return "\(name), \(hasSameUnit ? String(words[0]) : shown(done)) of \(shown(total))"
  }

  private func shown(_ count: UInt64) -> String {
    countsBytes ? "\(ByteCount(Int(clamping: count)))" : "\(count)"
  }
}
