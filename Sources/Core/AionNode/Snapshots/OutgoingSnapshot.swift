import AionLog
import AionModel

/// A snapshot that this leader is sending to a follower.
///
/// Time cannot tell a lost chunk from a slow one. So a probe follows the chunks on their
/// connection, and they are sent again only if it arrives without them.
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
  private var standstill = 0
  /// Ticks since it last answered.
  private var silence = 0
  /// How often chunks were sent again. Probes carry it, so that one loss is repaired once.
  private var rewinds: UInt32 = 0

  init(_ offer: SnapshotOffer, _ file: SnapshotFile<File>, to follower: ReplicaID) {
    self.follower = follower
    self.offer = offer
    self.file = file
  }

  /// The action after a tick.
  enum Due {
    case nothing
    /// Send the offer again, because an answer may have been lost, and the probe if there is one.
    case offer(probe: SnapshotChunk?)
    case end
  }

  /// - Parameters:
  ///   - interval: Ticks without progress after which the follower is asked again.
  ///   - timeout: Ticks without an answer after which the follower counts as unreachable.
  mutating func tick(interval: Int, timeout: Int) -> Due {
    standstill += 1
    silence += 1
    if silence >= timeout { return .end }
    guard standstill.isMultiple(of: interval) else { return .nothing }
    guard let sent, sent > acknowledged else { return .offer(probe: nil) }
    var probe = SnapshotChunk(file: offer.file, offset: sent, bytes: [], checksum: checksum(of: []))
    probe.probe = rewinds
    return .offer(probe: probe)
  }

  /// Records that the follower has synced everything before `offset`. Chunks after it are in
  /// flight, unless a probe has failed.
  mutating func acknowledge(_ offset: ByteCount, failedProbe: UInt32?) {
    silence = 0
    if offset != acknowledged { standstill = 0 }
    if failedProbe == rewinds || offset < acknowledged {
      rewinds &+= 1
      sent = nil
    }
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
