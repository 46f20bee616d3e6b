package import AionModel

extension LogIndex {
  /// The highest index that a file may state: enough for a thousand million entries a second during
  /// 290 years.
  static let highest = LogIndex(1 << 63)
}

/// Limits and sizes of the log. Tests cover values below, at and above each limit.
package struct LogLimits: Hashable, Sendable {
  /// A segment that has reached this size is closed, and the next one begins.
  package var segmentSize: ByteCount
  /// The number of zero bytes written ahead in a new segment. With 0, batches are plainly appended.
  package var preallocation: ByteCount
  /// The number of zero bytes written ahead when a segment has outgrown its preallocation.
  package var growth: ByteCount
  /// The maximum uncompressed size of a log batch, or of a chunk of a snapshot.
  package var maximumBatch: ByteCount
  /// The number of snapshots to keep; at least one.
  package var keptSnapshots: Int
  /// The maximum size of the history: segments and snapshots that the member does not need any
  /// more, kept so that people can look up earlier changes.
  package var historySize = ByteCount.zero
  /// The maximum age of a snapshot in the history.
  package var historyTime = Duration.seconds(30 * 86_400)
  /// In place of those two: the time within which every change can be replayed, as far as the
  /// `HistoryAllowance` has room.
  package var recentHistory: Duration?
  /// Whether no old file is removed unasked, even on a full disk.
  package var keepsAllFiles = false
  /// The number of recoveries whose damaged files are kept.
  package var keptRecoveries = 3

  package init(
    segmentSize: ByteCount = .mebibytes(64), preallocation: ByteCount = .mebibytes(16),
    growth: ByteCount = .mebibytes(1), maximumBatch: ByteCount = .mebibytes(16),
    keptSnapshots: Int = 2
  ) {
    self.segmentSize = segmentSize
    self.preallocation = preallocation
    self.growth = growth
    self.maximumBatch = maximumBatch
    self.keptSnapshots = max(1, keptSnapshots)
  }

  /// The maximum length of the data frame of a batch. Incompressible blocks are stored raw, with
  /// four bytes before each 64 KiB, between a frame header and a frame end.
  var maximumFrame: ByteCount {
    maximumBatch + ByteCount((maximumBatch.bytes / FrameCompressor.blockSize + 1) * 4 + 64)
  }
}
