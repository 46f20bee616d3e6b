import AionCatalog
import AionLog
import AionModel
import AionRaft

extension DataDirectory {
  /// The headers of the segments with which the log goes on after a skip, oldest first.
  var skips: [SegmentHeader] {
    ((try? files.segmentFiles()) ?? []).dropFirst().compactMap(\.header).filter(\.followsSkip)
  }
}

extension SegmentHeader {
  /// Otherwise a log starts over only after another member's snapshot, which has replaced entries.
  var followsSkip: Bool { startsOver && base.index.mayEndSkip }

  /// For the header after a skip.
  func isAfter(_ moment: Moment) -> Bool {
    switch moment {
    case .index(let index): index < base.index
    case .time(let time): time < createdAt
    }
  }
}

extension StateReplay {
  /// The state from which the log goes on with this entry; nil unless a skip ends just before it.
  init?(of data: DataDirectory, afterSkipTo index: LogIndex) {
    guard index.previous.mayEndSkip, let later = StateReplay(of: data, including: index.previous),
      later.applied.next == index
    else { return nil }
    self = later
  }
}
