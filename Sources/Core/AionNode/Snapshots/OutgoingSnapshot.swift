import AionLog
import AionModel

/// A snapshot that this leader is sending to a follower.
struct OutgoingSnapshot<File: LogFile> {
  let follower: ReplicaID
  let offer: SnapshotOffer
  /// Held open, so that it can be read even if its name is removed.
  let file: SnapshotFile<File>
  /// The follower has synced everything before this offset.
  private(set) var acknowledged = ByteCount.zero
  /// Everything before this offset was sent; nil until the follower has named the offset to start
  /// from.
  private(set) var sent: ByteCount?
  /// Ticks since the follower last made progress.
  private var silence = 0

  init(_ offer: SnapshotOffer, _ file: SnapshotFile<File>, to follower: ReplicaID) {
    self.follower = follower
    self.offer = offer
    self.file = file
  }

  /// The action after a tick.
  enum Due {
    case nothing
    /// Ask the follower for its offset again: an answer may have been lost.
    case offer
    case end
  }

  /// - Parameters:
  ///   - interval: Ticks without progress after which the follower is asked again.
  ///   - timeout: Ticks without progress after which the follower counts as unreachable.
  mutating func tick(interval: Int, timeout: Int) -> Due {
    silence += 1
    if silence >= timeout { return .end }
    guard silence.isMultiple(of: interval) else { return .nothing }
    sent = nil
    return .offer
  }

  /// Records that the follower has synced everything before `offset`. Chunks after it are in
  /// flight, unless the follower was asked for its offset again.
  mutating func acknowledge(_ offset: ByteCount) {
    if offset != acknowledged { silence = 0 }
    if sent == nil || offset < acknowledged { sent = offset }
    acknowledged = offset
    sent = max(sent ?? offset, offset)
  }

  /// The next chunk; nil if the window is full or everything is sent.
  mutating func nextChunk(
    _ length: ByteCount, window: ByteCount
  ) throws(LogFault) -> SnapshotChunk? {
    guard let start = sent, start < offer.file.size, start - acknowledged < window else {
      return nil
    }
    let bytes = try file.bytes(at: start, count: length.bytes)
    guard !bytes.isEmpty else { return nil }
    sent = start + ByteCount(bytes.count)
    return SnapshotChunk(
      file: offer.file, offset: start, bytes: bytes, checksum: checksum(of: bytes))
  }
}
