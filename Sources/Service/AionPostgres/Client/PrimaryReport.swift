package import AionModel
package import AionSQL

/// The status of a PostgreSQL primary and of the standbys that stream from it.
package struct PrimaryReport: Hashable, Sendable {
  /// A row of `pg_stat_replication` that is neither a backup nor a subscription.
  package struct Standby: Hashable, Sendable {
    /// `application_name`, or else the name of its slot.
    package var name: String
    /// Identifies the stream among the standby's earlier streams.
    package var stream: String
    package var state: String
    /// `write_lsn`, or nil before the standby's first message.
    package var written: LogSequenceNumber?
    /// `replay_lsn`. It is nil also for programs that only archive the log.
    package var replayed: LogSequenceNumber?
    /// `reply_time`, by the standby's clock.
    package var reported: String?
    /// The time since the last reply.
    package var silence: Duration

    /// Whether the standby has finished catching up.
    package var isStreaming: Bool { state == "streaming" }

    package init(
      name: String, stream: String, state: String = "streaming",
      written: LogSequenceNumber? = nil, replayed: LogSequenceNumber?, reported: String? = nil,
      silence: Duration = .zero
    ) {
      self.name = name
      self.stream = stream
      self.state = state
      self.written = written
      self.replayed = replayed
      self.reported = reported
      self.silence = silence
    }

    /// PostgreSQL's state, or `silent` if a streaming standby has stopped replying. The primary
    /// shows a dead standby as streaming for up to `wal_sender_timeout`.
    package var shownState: String { isStreaming && isSilent ? "silent" : state }

    /// Standbys report every 10 seconds (`wal_receiver_status_interval`).
    fileprivate var isSilent: Bool { silence > .seconds(20) }
  }

  /// `cluster_name`
  package var name: String
  /// The end of the primary's write-ahead log.
  package var position: LogSequenceNumber
  package var standbys: [Standby]
  package var timeline: UInt32 = 1
  /// `pg_postmaster_start_time()`, which distinguishes two servers.
  var started = ""
  /// Describes the conflict if several servers are primaries.
  package var conflict: String?

  package init(name: String, position: LogSequenceNumber, standbys: [Standby]) {
    self.name = name
    self.position = position
    self.standbys = standbys
  }

  /// The bytes of log that a standby has yet to replay, or nil if that is unknown.
  package func lag(of standby: Standby) -> UInt64? {
    standby.replayed.map { position.rawValue - min(position.rawValue, $0.rawValue) }
  }

  /// Whether a standby is alive, streaming, and within the lag limit. No standby is caught up while
  /// there are two primaries, because it is unknown which log will survive.
  package func isCaughtUp(_ standby: Standby, within limit: ByteCount) -> Bool {
    guard conflict == nil, standby.isStreaming, !standby.isSilent, let lag = lag(of: standby) else {
      return false
    }
    return lag <= UInt64(limit.bytes)
  }
}

// MARK: - Reading

extension PrimaryReport {
  /// Returns one row for each standby, and at least one row. Subscriptions are excluded, because
  /// they replicate only some tables. Their logical slots identify them; physical streams may have
  /// no slot.
  package static let query = """
    SELECT pg_catalog.pg_is_in_recovery(), \
    pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE'), \
    pg_catalog.current_setting('cluster_name'), \
    CASE WHEN NOT pg_catalog.pg_is_in_recovery() THEN pg_catalog.pg_current_wal_lsn() END, \
    coalesce(nullif(r.application_name, ''), s.slot_name, ''), \
    r.pid || ' ' || r.backend_start, r.state, r.write_lsn, r.replay_lsn, r.reply_time, \
    extract(epoch FROM pg_catalog.now() - r.reply_time)::bigint, \
    CASE WHEN NOT pg_catalog.pg_is_in_recovery() \
    THEN pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()) END, \
    pg_catalog.pg_postmaster_start_time() \
    FROM (VALUES (1)) AS one \
    LEFT JOIN (pg_catalog.pg_stat_replication r \
    LEFT JOIN pg_catalog.pg_replication_slots s ON s.active_pid = r.pid) \
    ON r.state <> 'backup' AND s.slot_type IS DISTINCT FROM 'logical'
    """

  /// Returns nil if the server is a standby.
  ///
  /// - Parameter rows: The result of `query`.
  /// - Throws: `unfit` if the role may not see the standbys' positions.
  package init?(_ rows: [PrimarySession.Row], user: String) throws(ClientFault) {
    guard let first = rows.first, rows.allSatisfy({ $0.count == 13 }) else { throw .malformed }
    guard first[0] == "f" else { return nil }
    guard first[1] == "t" else {
      throw .unfit(
        "role \(user) may not see how far standbys are; GRANT pg_monitor TO \(user)")
    }
    // The name of a log segment begins with its timeline.
    guard let position = first[3].flatMap(LogSequenceNumber.init),
      let timeline = first[11].flatMap({ UInt32($0.prefix(8), radix: 16) })
    else { throw .malformed }
    self.init(
      name: first[2] ?? "", position: position,
      standbys: rows.compactMap { row in
        guard let name = row[4], let stream = row[5], let state = row[6] else { return nil }
        return Standby(
          name: name, stream: stream, state: state, written: row[7].flatMap(LogSequenceNumber.init),
          replayed: row[8].flatMap(LogSequenceNumber.init), reported: row[9],
          silence: .seconds(row[10].flatMap(Int64.init) ?? 0))
      })
    (self.timeline, started) = (timeline, first[12] ?? "")
  }
}
