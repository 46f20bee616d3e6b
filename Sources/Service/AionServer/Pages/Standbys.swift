import AionModel
import AionRPC

// The PostgreSQL standbys on nodes, as their primary reports them to the leader.

extension StatusPage {
  /// The report of the PostgreSQL primary.
  package struct Primary: Codable, Equatable {
    package struct Standby: Codable, Equatable {
      package var node: String
      /// PostgreSQL's word: `streaming`, `catchup` or `startup`. `silent` if the primary has no
      /// recent message from the standby.
      package var state: String
      /// The number of log bytes that the standby has not replayed yet.
      package var lag: UInt64?
      package var isCaughtUp: Bool
    }

    /// Counters of the streams to standbys while this member was the leader.
    package struct Sessions: Codable, Equatable {
      package var started: UInt64
      package var succeeded: UInt64
      package var failed: UInt64
      package var reconnects: UInt64
      package var bytesReceived: UInt64
      package var statusUpdates: UInt64
    }

    /// The reason why there is no report, or that there are two primaries.
    package var problem: String?
    package var standbys: [Standby]
    package var sessions: Sessions

    init(_ primary: ServiceStatus.Primary) {
      problem = primary.problem
      standbys = primary.standbys.map {
        Standby(node: $0.node.name, state: $0.state, lag: $0.lag, isCaughtUp: $0.isCaughtUp)
      }
      let counts = primary.streams
      sessions = Sessions(
        started: counts.started, succeeded: counts.succeeded, failed: counts.failed,
        reconnects: counts.reconnects, bytesReceived: counts.bytes,
        statusUpdates: counts.statusUpdates)
    }
  }
}

extension MetricsPage {
  /// The first six metrics are prescribed by the specification, for standbys that other processes
  /// run. They are 0 if no primary is configured.
  mutating func add(_ primary: ServiceStatus.Primary) {
    let counts = primary.streams
    let counters = [
      ("sessions_started", "Streams to PostgreSQL standbys on nodes.", counts.started),
      ("sessions_succeeded", "Streams that came to be up to date.", counts.succeeded),
      ("sessions_failed", "Streams that ended before they were up to date.", counts.failed),
      ("reconnects", "Streams whose standby had one before.", counts.reconnects),
      (
        "wal_bytes_received", "Bytes of PostgreSQL's log that standbys on nodes received.",
        counts.bytes
      ),
      (
        "standby_status_updates_sent",
        "Times that the primary had heard anew from a standby when it was asked.",
        counts.statusUpdates
      ),
    ]
    for (name, help, count) in counters {
      page.single("aiondb_replica_runtime_\(name)", .untyped, help, count)
    }
    page.single(
      "aion_postgres_primary_failing", .gauge,
      "1 if the PostgreSQL primary does not tell how far its standbys are, or there are two.",
      primary.problem == nil ? 0 : 1)
    let lag = "aion_postgres_standby_lag_bytes"
    page.family(lag, .gauge, "Bytes of the log that a standby has yet to replay; leader only.")
    for standby in primary.standbys {
      if let bytes = standby.lag { page.sample(lag, [("node", standby.node.name)], bytes) }
    }
  }
}
