package import AionModel

/// Decides when a running member renews its spare snapshot: after a number of entries, or when the
/// oldest entry without a second copy has reached an age. Both grow with the catalog, so that the
/// snapshots cost a small share of the time.
package struct SpareSchedule: Sendable {
  private static let fewestEntries = 1_000
  private static let shortestAge = Duration.seconds(60)
  /// A catalog of 64 MiB waits for 16 million entries, or for 256 s.
  private static let bytesPerEntry = 4
  private static let bytesPerSecond = 256 << 10

  /// The last entry of the newest attempt. A failed one waits as long as one that has succeeded.
  private var attempted: LogIndex
  /// When a later entry was first seen.
  private var behindSince: ContinuousClock.Instant?

  package init(after index: LogIndex) { attempted = index }

  /// Whether to write the snapshot now. If so, the next wait begins.
  package mutating func takeTurn(
    applied: LogIndex, catalogSize: ByteCount, now: ContinuousClock.Instant
  ) -> Bool {
    guard applied > attempted else { return false }
    let since = behindSince ?? now
    behindSince = since
    let entries = max(Self.fewestEntries, catalogSize.bytes / Self.bytesPerEntry)
    let age = max(Self.shortestAge, .seconds(catalogSize.bytes / Self.bytesPerSecond))
    guard applied.rawValue - attempted.rawValue >= entries || now - since >= age else {
      return false
    }
    self = SpareSchedule(after: applied)
    return true
  }
}
