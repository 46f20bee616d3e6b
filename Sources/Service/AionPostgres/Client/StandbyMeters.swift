package import AionRPC
import AionSQL
import Synchronization

/// What the streams of standbys did, as far as the reports of their primary tell: what happened
/// between two reports counts once.
package final class StandbyMeters: Sendable {
  private struct Stream {
    var hasSucceeded: Bool
    var written: LogSequenceNumber?
    var reported: String?
  }

  private struct State {
    var streams: [String: Stream] = [:]
    /// Standbys that had a stream.
    var names: Set<String> = []
  }

  package let sessionsStarted = Meter()
  /// Those that came to get new changes at once.
  package let sessionsSucceeded = Meter()
  /// Those that ended before.
  package let sessionsFailed = Meter()
  /// Those of `sessionsStarted` whose standby had one before.
  package let reconnects = Meter()
  /// Bytes of the primary's log that standbys have written.
  package let bytesReceived = Meter()
  /// Reports in which a standby had said anew how far it is.
  package let statusUpdates = Meter()
  private let state = Mutex(State())

  package init() {}

  /// Until the next report another member leads, and counts the bytes.
  package func rest() {
    state.withLock { state in
      for stream in state.streams.keys { state.streams[stream]?.written = nil }
    }
  }

  /// Counts what is new since the last report.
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
