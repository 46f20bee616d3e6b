import AionCluster
import AionModel
import AionPlacement
import AionRPC
import AionRaft
import Synchronization

/// The metrics that `/metrics` shows. All are declared in this type; its extensions are in
/// `MetricsPage+….swift`, `FollowerPages.swift` and `Standbys.swift`. Until the process has opened
/// its directory, `StartingPages` shows a shorter page.
///
/// To add a metric:
///
/// 1. Declare its name, type and help here, or in the extension for its subject. The name of a
///    counter ends in `_total`, and any other name in its unit. Declare the metric even while it
///    has no samples.
/// 2. Keep its value in `TransportMeters` for the network, in `ReplicaStatus` for the member, or in
///    `NodeMeters` for nodes. A member's values come by way of `StatusBoard` or `NodeStatus`.
/// 3. Add its row to Docs/Reference/Metrics.md, which `MetricsPageTests` compares with the
///    declaration, and test its value in PageTests.swift.
struct MetricsPage {
  /// The maximum number of shards and of nodes with their own samples. Those of a larger catalog
  /// are left out, because a page of a million lines would be useless.
  static let sampleLimit = 1_000

  var page = MetricsText()

  init(
    of plane: ReplicatedControlPlane, _ health: MemberHealth, over transport: TransportMeters,
    _ switchboard: Switchboard
  ) {
    let watch = switchboard.watch
    let reloads = switchboard.reloads
    let replication = switchboard.replication
    let status = health.status
    let snapshot = plane.snapshot()
    page.family(
      "aion_build_info", .gauge, "The release of this process, as a label. The value is always 1.")
    page.sample("aion_build_info", [("release", Release.version)], 1)
    add(snapshot.summary())
    page.single(
      "aion_client_sessions", .gauge,
      "Open client sessions; a session makes each write apply exactly once.",
      snapshot.sessionCount)
    addRecords(of: snapshot)
    let counts = replication.count(snapshot)
    addReplication(counts.totals)
    add(counts.health)
    addConditions(counts.health)
    let isJudge = counts.health.conditions != nil
    let judged = isJudge ? switchboard.facts(of: snapshot, with: counts.health).judged() : nil
    add(judged?.verdict, judged?.health.tolerance)
    add(watch.latest.spaceReport(in: snapshot), counts.health.space, in: snapshot)
    addReplication(of: NodeReplicationStatus.all(in: snapshot).prefix(Self.sampleLimit))
    addReplication(of: replication.shards(of: snapshot, atMost: Self.sampleLimit))
    add(replication.misplacedVoters(in: snapshot).prefix(Self.sampleLimit))
    addDrains(replication.drains(in: snapshot))
    addProblems(health)
    addTwins(health.twins)
    addCorruptFiles(status.storage.corruptFiles ?? [])
    addRaft(status)
    addLog(status, plane.syncs)
    page.histogram(
      "aion_commit_seconds", "Time from the proposal of a write until it is committed and applied.",
      plane.commits.latencies)
    page.histogram(
      "aion_request_seconds", "Latency of clients' writes and short reads.",
      transport.latencies.withLock { $0 })
    addBackups(last: switchboard.backups.last, fail: status.storage.backupFailure != nil)
    add(transport)
    addBudgets()
    if let expiry = reloads.value.expiry { add(expiry.life) }
    add(reloads.value)
    addNodes(watch.meters, watch.table)
    addElections(watch.meters)
    addMaintenance(watch.meters, isPaused: snapshot.isMaintenancePaused)
  }
}

// MARK: The member

extension MetricsPage {
  private mutating func addRaft(_ status: ReplicaStatus) {
    let storage = status.storage
    page.single("aion_raft_term", .gauge, "Current Raft term of this member.", storage.term)
    page.single(
      "aion_raft_is_leader", .gauge, "1 if this member is the leader, else 0.",
      status.role == .leader ? 1 : 0)
    page.single(
      "aion_raft_has_leader", .gauge, "1 if this member knows a leader, else 0.",
      status.leader == nil ? 0 : 1)
    page.single(
      "aion_raft_commit_index", .gauge,
      "Commit index: the last log entry known to be on a majority.",
      storage.committedIndex)
    page.single(
      "aion_raft_applied_index", .gauge, "Index of the last log entry applied to the state.",
      storage.appliedIndex)
    page.single("aion_raft_last_index", .gauge, "Index of the last log entry.", storage.lastIndex)
    page.single(
      "aion_raft_voters", .gauge, "Voting members of the cluster.", status.membership.voters.count)
    page.single(
      "aion_raft_learners", .gauge, "Non-voting members (learners) of the cluster.",
      status.membership.learners.count)
    page.single(
      "aion_raft_elections_won_total", .counter, "Elections that this member has won.",
      status.wonElections)
    page.single(
      "aion_raft_refused_envelopes_total", .counter,
      "Messages rejected because their sender is not a member of this cluster.",
      status.refusedEnvelopes)
    page.single(
      "aion_raft_dropped_envelopes_total", .counter,
      "Messages dropped because the inbound queue was full.",
      status.droppedEnvelopes)
    page.family(
      "aion_raft_member_lag", .gauge, "Log entries that a member has not acknowledged; leader only."
    )
    for member in status.progress {
      let lag = storage.lastIndex.rawValue - min(storage.lastIndex.rawValue, member.match.rawValue)
      page.sample("aion_raft_member_lag", [("replica", "\(member.replica)")], lag)
    }
  }

  private mutating func addLog(_ status: ReplicaStatus, _ syncs: SyncHistogram) {
    let storage = status.storage
    page.single(
      "aion_log_writable", .gauge, "1 if the log accepts writes, else 0.",
      storage.health == .writable ? 1 : 0)
    page.single(
      "aion_log_batches_total", .counter, "Fsyncs of the log, each for one or more batches.",
      storage.syncedBatches)
    page.single(
      "aion_log_entries_total", .counter, "Log entries written and synced.", storage.syncedEntries)
    page.single(
      "aion_log_bytes_since_snapshot", .gauge, "Bytes of commands logged since the last snapshot.",
      storage.sizeSinceSnapshot.bytes)
    if let disk = storage.disk {
      page.single(
        "aion_disk_used_bytes", .gauge, "Bytes that the data directory uses.", disk.used.bytes)
      page.single(
        "aion_disk_free_bytes", .gauge, "Bytes free on the file system of the data directory.",
        disk.free.bytes)
    }
    page.single(
      "aion_queue_writes", .gauge, "Writes queued for the next batch.", storage.queuedWrites)
    page.single(
      "aion_snapshot_index", .gauge,
      "Index of the last log entry that the newest snapshot includes.",
      storage.snapshotIndex)
    page.single(
      "aion_snapshot_is_being_written", .gauge, "1 while a snapshot is being written, else 0.",
      storage.isWritingSnapshot ? 1 : 0)
    page.single(
      "aion_snapshots_installed_total", .counter, "Snapshots received from a leader and installed.",
      status.installedSnapshots)
    page.histogram(
      "aion_log_sync_seconds", "Duration of fsyncs in the data directory.", syncs.latencies)
  }

  private mutating func add(_ meters: TransportMeters) {
    let totals: [(String, String, Meter)] = [
      ("connections_accepted", "Connections accepted.", meters.acceptedConnections),
      (
        "connections_excess", "Connections closed because the connection limit was reached.",
        meters.excessConnections
      ),
      (
        "handshakes_failed", "Inbound connections whose TLS handshake failed.",
        meters.failedHandshakes
      ),
      ("hellos_refused", "Inbound connections refused after their hello.", meters.refusedHellos),
      ("faults", "Inbound connections closed because of a protocol error.", meters.faults),
      ("envelopes_sent", "Messages sent to other members.", meters.sentEnvelopes),
      (
        "envelopes_dropped", "Messages to other members dropped instead of sent.",
        meters.droppedEnvelopes
      ),
      ("envelopes_received", "Messages received from other members.", meters.receivedEnvelopes),
      ("envelope_bytes_sent", "Bytes of messages sent to other members.", meters.sentEnvelopeBytes),
      (
        "envelope_bytes_received", "Bytes of messages received from other members.",
        meters.receivedEnvelopeBytes
      ),
      ("requests", "Client requests received.", meters.requests),
      (
        "requests_forbidden", "Client requests refused for lack of permission.",
        meters.forbiddenRequests
      ),
    ]
    addCounters("aion_transport_", totals)
    page.single(
      "aion_transport_connections_open", .gauge, "Inbound connections currently open.",
      meters.openConnections)
    addSessions(meters)
  }

  /// Metrics of the connections that this member makes to other members in order to send to them.
  private mutating func addSessions(_ meters: TransportMeters) {
    let totals: [(String, String, Meter)] = [
      ("sessions_started", "Peer connection attempts.", meters.startedSessions),
      ("sessions_succeeded", "Peer connections established.", meters.succeededSessions),
      ("sessions_failed", "Peer connection attempts that failed.", meters.failedSessions),
      ("reconnects", "Peer connections established again after a loss.", meters.reconnects),
    ]
    addCounters("aion_replica_", totals)
  }

  private mutating func addCounters(_ prefix: String, _ totals: [(String, String, Meter)]) {
    for (name, help, meter) in totals {
      page.single("\(prefix)\(name)_total", .counter, help, meter.value)
    }
  }

  private mutating func addBudgets() {
    let meters = MemoryBudget.answers.meters
    page.single("aion_answer_bytes", .gauge, "Memory of the large answers under way.", meters.bytes)
    page.single(
      "aion_answers_waiting", .gauge, "Large answers that wait for their turn.", meters.waiting)
    page.single(
      "aion_slow_readers_closed_total", .counter,
      "Connections closed because their unread answers held up others.", meters.closedClients)
    let requests = MemoryBudget.requests.meters
    page.single(
      "aion_request_bytes", .gauge, "Memory of the large requests under way.", requests.bytes)
    page.single(
      "aion_requests_waiting", .gauge, "Large requests that wait for their turn.", requests.waiting)
    page.single(
      "aion_slow_senders_closed_total", .counter,
      "Connections closed because their unfinished requests held up others.", requests.closedClients
    )
  }

  private mutating func addBackups(last: WallTime?, fail: Bool) {
    page.single(
      "aion_backup_timestamp_seconds", .gauge,
      "The cluster's last backup, in Unix time; 0 if none.",
      (last?.nanosecondsSince1970 ?? 0) / 1_000_000_000)
    page.single(
      "aion_backup_failed", .gauge, "1 while this member's scheduled backups fail.", fail ? 1 : 0)
  }

  private mutating func add(_ reloads: ReloadRecord.Outcomes) {
    page.single(
      "aion_reload_failed", .gauge,
      "1 if the last reload failed and the previous files are still in use.",
      reloads.failure == nil ? 0 : 1)
    page.single(
      "aion_reloads_failed_total", .counter, "Reloads of certificates or tokens that failed.",
      reloads.failures)
  }

  private mutating func add(_ certificate: CertificateLife) {
    page.single(
      "aion_tls_certificate_expiry_seconds", .gauge,
      "Earliest expiry of this process's TLS certificate and its CAs, in Unix time.",
      certificate.end.nanosecondsSince1970 / 1_000_000_000)
    page.single(
      "aion_tls_certificate_lifetime_seconds", .gauge, "For how long that certificate was issued.",
      certificate.length?.components.seconds ?? 0)
  }
}

extension Duration {
  var seconds: Double { self / .seconds(1) }
}
