package import AionModel
package import AionSQL

/// What a PostgreSQL primary says of itself and of the standbys that stream from it.
package struct PrimaryReport: Hashable, Sendable {
  /// A row of `pg_stat_replication` that is neither a backup nor a subscription.
  package struct Standby: Hashable, Sendable {
    /// `application_name`, else the name of its slot.
    package var name: String
    /// Tells its stream from earlier ones.
    package var stream: String
    package var state: String
    /// What it has written; nil before its first message.
    package var written: LogSequenceNumber?
    /// What its database shows; nil also for programs that only keep the log.
    package var replayed: LogSequenceNumber?
    /// When it said so, in PostgreSQL's form, by its own clock.
    package var reported: String?
    /// How long ago that was.
    package var silence: Duration

    /// Whether it gets new changes at once, and no longer old ones.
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

    /// PostgreSQL's word for its state; `silent` where the primary still takes it for streaming, as
    /// it does for up to `wal_sender_timeout`, and its machine may be gone.
    package var shownState: String { isStreaming && isSilent ? "silent" : state }

    /// Standbys report every 10 seconds (`wal_receiver_status_interval`).
    fileprivate var isSilent: Bool { silence > .seconds(20) }
  }

  /// Its `cluster_name`.
  package var name: String
  /// The end of its log.
  package var position: LogSequenceNumber
  package var standbys: [Standby]
  package var timeline: UInt32 = 1
  /// When its process started, in PostgreSQL's form. It tells two servers apart.
  var started = ""
  /// The other servers that are primaries too, in words; nil if there are none.
  package var conflict: String?

  package init(name: String, position: LogSequenceNumber, standbys: [Standby]) {
    self.name = name
    self.position = position
    self.standbys = standbys
  }

  /// How many bytes of the log a standby has yet to replay; nil when that is not known.
  package func lag(of standby: Standby) -> UInt64? {
    standby.replayed.map { position.rawValue - min(position.rawValue, $0.rawValue) }
  }

  /// Whether a standby is there, streams and lacks no more than that. While there are two
  /// primaries none is, because it is not known which log will count.
  package func isCaughtUp(_ standby: Standby, within limit: ByteCount) -> Bool {
    guard conflict == nil, standby.isStreaming, !standby.isSilent, let lag = lag(of: standby) else {
      return false
    }
    return lag <= UInt64(limit.bytes)
  }
}

// MARK: - Reading

extension PrimaryReport {
  /// One row for each standby, and one at least. Subscriptions read changes of some tables, so they
  /// are left out; they are told by their slots, which physical streams need not have.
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

  /// nil for a standby.
  ///
  /// - Parameter rows: Those of `query`.
  /// - Throws: `unfit`, when they do not tell how far standbys are.
  package init?(_ rows: [PrimarySession.Row], user: String) throws(ClientFault) {
    guard let first = rows.first, rows.allSatisfy({ $0.count == 13 }) else { throw .malformed }
    guard first[0] == "f" else { return nil }
    guard first[1] == "t" else {
      throw .unfit(
        "role \(user) may not see how far standbys are; GRANT pg_monitor TO \(user)")
    }
    // The name of a file of the log begins with its timeline.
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
