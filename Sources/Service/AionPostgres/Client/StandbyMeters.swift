package import AionRPC
import AionSQL
import Synchronization

/// Counters of the standbys' streams, derived from their primary's reports. Several events between
/// two reports count as one.
package final class StandbyMeters: Sendable {
  private struct Stream {
    var hasSucceeded: Bool
    var written: LogSequenceNumber?
    var reported: String?
  }

  private struct State {
    var streams: [String: Stream] = [:]
    /// The standbys that have had a stream.
    var names: Set<String> = []
  }

  package let sessionsStarted = Meter()
  /// Streams that reached the state `streaming`.
  package let sessionsSucceeded = Meter()
  /// Streams that ended before that state.
  package let sessionsFailed = Meter()
  /// Streams of a standby that had one before.
  package let reconnects = Meter()
  /// Bytes of the primary's log that standbys have written.
  package let bytesReceived = Meter()
  /// Reports in which a standby had sent a new status update.
  package let statusUpdates = Meter()
  private let state = Mutex(State())

  package init() {}

  /// Stops counting bytes until the next report, because another member leads and counts them.
  package func rest() {
    state.withLock { state in
      for stream in state.streams.keys { state.streams[stream]?.written = nil }
    }
  }

  /// Counts the events since the last report.
  package func note(_ standbys: [PrimaryReport.Standby]) {
    state.withLock { state in
      var streams: [String: Stream] = [:]
      for standby in standbys {
        let known = state.streams[standby.stream]
        if known == nil {
          sessionsStarted.add()
          if !state.names.insert(standby.name).inserted { reconnects.add() }
        }
        var stream = known ?? Stream(hasSucceeded: false, written: standby.written)
        if standby.isStreaming, !stream.hasSucceeded {
          stream.hasSucceeded = true
          sessionsSucceeded.add()
        }
        if let before = stream.written, let written = standby.written, written > before {
          bytesReceived.add(written.rawValue - before.rawValue)
        }
        if let reported = standby.reported, reported != stream.reported { statusUpdates.add() }
        stream.written = standby.written ?? stream.written
        stream.reported = standby.reported
        streams[standby.stream] = stream
      }
      for (name, stream) in state.streams where streams[name] == nil && !stream.hasSucceeded {
        sessionsFailed.add()
      }
      state.streams = streams
    }
  }
}
