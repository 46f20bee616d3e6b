import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import AionRPC

// Metrics of nodes with agents, and of the maintenance of shards. Only the leader knows most of
// them.

extension MetricsPage {
  mutating func addNodes(_ meters: NodeMeters, _ table: LivenessTable?) {
    let prefix = "aion_nodes_"
    page.single(
      prefix + "watched", .gauge, "Nodes whose agents report to this leader.", table?.count ?? 0)
    let counters = [
      ("heartbeats", "Heartbeats received from node agents.", meters.heartbeats),
      (
        "hopeless_heartbeats", "Heartbeats of nodes marked down, superseded or removed.",
        meters.hopelessHeartbeats
      ),
      ("registered", "Registrations of node agents, renewals included.", meters.registrations),
      ("expired", "Nodes marked down because their heartbeats stopped.", meters.expirations),
      ("departed", "Nodes that announced their shutdown.", meters.departures),
    ]
    for (name, help, meter) in counters {
      page.single("\(prefix)\(name)_total", .counter, help, meter.value)
    }
    guard let table else { return }
    let now = ContinuousClock.now
    page.family(
      prefix + "silence_seconds", .gauge, "Time since the last heartbeat of a node; leader only.")
    for node in table.nodes.prefix(Self.sampleLimit) {
      guard let silence = table.silence(of: node, at: now) else { continue }
      page.sample(prefix + "silence_seconds", [("node", node.name)], silence.seconds)
    }
  }

  mutating func add(certificateEnds: [String: CertificateLife], of nodes: [NodeDescriptor]) {
    let name = "aion_nodes_certificate_expiry_seconds"
    page.family(
      name, .gauge, "Expiry of the last certificate that a node has shown here, in Unix time.")
    let known = nodes.compactMap { node in
      certificateEnds[node.id.name].map { (life: $0, node: node.id.name) }
    }.sorted { ($0.life.end, $0.node) < ($1.life.end, $1.node) }.prefix(Self.sampleLimit)
    for (life, node) in known {
      page.sample(name, [("node", node)], life.end.nanosecondsSince1970 / 1_000_000_000)
    }
    let lifetime = "aion_nodes_certificate_lifetime_seconds"
    page.family(lifetime, .gauge, "For how long that certificate was issued.")
    for (life, node) in known {
      page.sample(lifetime, [("node", node)], life.length?.components.seconds ?? 0)
    }
  }

  mutating func addElections(_ meters: NodeMeters) {
    let elections = meters.elections
    let seals = "aion_shard_seals_total"
    page.family(seals, .counter, "Granted shards that lost their leader, by cause.")
    for cause in SealCause.allCases {
      page.sample(seals, [("cause", cause.rawValue)], elections.counts[.sealed(cause)] ?? 0)
    }
    let leaders = "aion_shard_elections_total"
    page.family(leaders, .counter, "New leaders of granted and reported shards, by kind.")
    let kinds: [(ShardEvent.Kind, String)] = [
      (.failedOver, "failover"), (.handedOver, "hand_over"), (.elected, "reported"),
    ]
    for (kind, label) in kinds {
      page.sample(leaders, [("kind", label)], elections.counts[kind] ?? 0)
    }
    page.single(
      "aion_shard_leaderless_seconds_total", .counter,
      "Time of all granted shards without a leader, counted at their next grant.",
      elections.pauses.seconds)
    page.single(
      "aion_shard_changes_given_up_total", .counter,
      "Hand-overs, splits and changes of voters that were given up.", elections.counts[.gaveUp] ?? 0
    )
    page.single(
      "aion_supervisor_failed_proposals_total", .counter,
      "Entries with expiries of nodes or steps of shards that were not committed.",
      meters.failedProposals.value)
  }

  mutating func addMaintenance(_ meters: NodeMeters, isPaused: Bool) {
    let prefix = "aion_maintenance_"
    page.single(
      prefix + "paused", .gauge, "1 while maintenance is paused, else 0.", isPaused ? 1 : 0)
    page.single(
      prefix + "passes_total", .counter, "Maintenance passes completed.",
      meters.passes.value)
    page.single(
      prefix + "failed_passes_total", .counter, "Maintenance passes that failed.",
      meters.failedPasses.value)
    page.family(prefix + "plans_total", .counter, "Maintenance plans by step and status.")
    for step in NodeMeters.Step.allCases {
      let plans = meters.plans(of: step)
      for (status, count) in [("applied", plans.applied), ("skipped", plans.skipped)] {
        page.sample(prefix + "plans_total", [("step", step.rawValue), ("status", status)], count)
      }
    }
  }
}

extension MetricsPage {
  mutating func add(_ report: SpaceReport, _ health: SpaceHealth?, in state: ClusterSnapshot) {
    let ofNodes = [
      (
        "disk_capacity", "Size of the disk that has a node's copies",
        report.disks.mapValues(\.capacity)
      ),
      ("disk_free", "Free space on that disk", report.disks.mapValues(\.free)),
      ("replica", "Sum of the known sizes of a node's replicas", report.nodes),
    ]
    for (name, help, values) in ofNodes {
      page.family("aion_nodes_\(name)_bytes", .gauge, "\(help); leader only.")
      for (node, size) in values.sorted(by: { $0.key < $1.key }).prefix(Self.sampleLimit) {
        page.sample("aion_nodes_\(name)_bytes", [("node", node.name)], size.bytes)
      }
    }
    let tables = "aion_table_size_bytes"
    page.family(tables, .gauge, "One copy of each shard of the largest tables; leader only.")
    let largest = report.tables.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
    for (table, size) in largest.prefix(Self.sampleLimit) {
      page.sample(
        tables, [("table", "\(table)"), ("name", state.name(ofTable: table) ?? "")], size.bytes)
    }
    let gauges = [
      ("aion_nodes_full", "Live nodes above the shed watermark", health?.fullNodes),
      (
        "aion_shards_without_spare_room",
        "Shards of the largest node that would fit nowhere if it were lost",
        health?.shardsWithoutRoom
      ),
    ]
    for (name, help, count) in gauges {
      page.family(name, .gauge, "\(help); leader only.")
      if let count { page.sample(name, [], count) }
    }
  }
}
