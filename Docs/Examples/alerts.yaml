# Alerts for Prometheus, which scrapes each member's setting `http` as job `aiond`:
#
#   scrape_configs:
#     - job_name: aiond
#       scheme: https                      # without certificates: http
#       tls_config: { ca_file: ca.pem }
#       static_configs: [{ targets: ["ha:7480", "hb:7480", "hc:7480"] }]
#
# Give each further group a job of its own, such as `aiond-staging`. Every alert has the label `job`.
#
# Each runbook_url is a page of the manual. Put the address of your copy before it:
#
#   sed 's|runbook_url: |&https://git.example.org/aion-cluster/blob/main/|' alerts.yaml
groups:
  - name: aiond
    rules:
      - alert: AiondDown
        expr: up{job=~"aiond(-.*)?"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-member-is-down
          summary: "{{ $labels.instance }} does not answer; the group bears the loss of a minority."

      # Without members the metrics of the other critical alerts are gone too. A group that
      # service discovery no longer finds counts for a day.
      - alert: AiondGroupDown
        expr: >
          group by (job) (last_over_time(up{job=~"aiond(-.*)?"}[1d])) unless on (job) aion_raft_has_leader
          or absent(aion_raft_has_leader{job="aiond"}) unless on () aion_raft_has_leader
          unless on () last_over_time(up{job=~"aiond(-.*)?"}[1d])
        for: 1m
        labels: { severity: critical }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-member-is-down
          summary: "No member answers, or all that do are still starting."

      - alert: AiondGroupWithoutLeader
        expr: max by (job) (aion_raft_has_leader) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#the-group-has-no-leader
          summary: "No member knows a leader: the control plane takes no writes."

      - alert: AiondProblem
        expr: max by (job, instance, problem) (aion_problem) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-member-has-a-problem
          summary: "{{ $labels.instance }}: {{ $labels.problem }}. Its /status says more."

      - alert: AiondMemberDown
        expr: >
          (min by (job, replica) (aion_raft_member_up) == 0) + on (job, replica) group_left (name)
            0 * topk by (job, replica) (1, aion_raft_member_info)
          or on (job, replica) min by (job, replica) (aion_raft_member_up) == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-member-is-down
          summary: "Member {{ or $labels.name $labels.replica }} does not answer the leader."

      - alert: AiondMemberStalled
        expr: max by (job, replica) (aion_raft_member_stalled_seconds) > 60
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-member-is-slow
          summary: "Replica {{ $labels.replica }} lacks log entries and has got none for a minute."

      - alert: AiondLeaderChangesOften
        expr: sum by (job) (increase(aion_raft_elections_won_total[15m])) > 5
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-member-is-slow
          summary: "The group keeps electing leaders: look at its network, disks and CPUs."

      - alert: AiondDiskFillsUp
        expr: aion_disk_free_bytes < 3 * aion_disk_used_bytes or aion_disk_free_bytes < 2 ^ 30
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-member-is-full
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B left for its data."

      - alert: AiondCorruptFiles
        expr: aion_corrupt_files > 0
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Corruption.md#you-can-start-the-member
          summary: "{{ $labels.instance }} has corrupt files; its /status names them."

      - alert: AiondSlowSyncs
        expr: >
          histogram_quantile(0.99,
          sum by (job, instance, le) (rate(aion_log_sync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-member-is-slow
          summary: "Syncs take {{ $value | humanizeDuration }} on {{ $labels.instance }}."

      - alert: AiondReloadFailed
        expr: aion_reload_failed == 1
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-reload-failed
          summary: "{{ $labels.instance }} refused the files of its last reload; its log says why."

      - alert: AiondCertificateExpires
        # In its last 14 days, and for a short-lived certificate in its last quarter.
        expr: >
          aion_tls_certificate_expiry_seconds - time() < 14 * 86400 > 0
          unless aion_tls_certificate_expiry_seconds - time() > aion_tls_certificate_lifetime_seconds / 4
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-certificate-expires
          summary: >-
            The certificate of {{ $labels.instance }} or its authority ends in
            {{ $value | humanizeDuration }}.

      - alert: AiondCertificateExpired
        expr: aion_tls_certificate_expiry_seconds <= time()
        labels: { severity: critical }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-certificate-expires
          summary: "The certificate of {{ $labels.instance }} or its authority has expired."

      - alert: AiondReleasesDiffer
        expr: count by (job) (count by (job, release) (aion_build_info)) > 1
        for: 1d
        labels: { severity: info }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#releases-differ
          summary: "The members run different releases: an upgrade has not been finished."

      - alert: AiondDrainBlocked
        expr: max by (job, node) (aion_nodes_drain_blocked) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-drain-is-blocked
          summary: "Node {{ $labels.node }} cannot be emptied; the leader's /status says why."

      - alert: AiondShardsWithoutQuorum
        expr: max by (job) (aiondb_distributed_replication_shards_without_live_quorum) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-shard-has-no-quorum
          summary: "{{ $value }} shards have no live majority: they accept no writes."

      - alert: AiondShardsWithoutLeader
        expr: max by (job) (aiondb_distributed_replication_shards_without_leader) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-shard-has-no-quorum
          summary: "{{ $value }} shards have no leader: aionctl shards list --problems."

      - alert: AiondShardsStuck
        expr: max by (job) (aiondb_distributed_replication_stuck_shards) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-shard-is-not-repaired
          summary: "{{ $value }} shards are not being repaired: aionctl shards list --problems."

      - alert: AiondShardsUnderReplicated
        expr: max by (job) (aiondb_distributed_replication_shards_without_all_voters_live) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-shard-is-not-repaired
          summary: "{{ $value }} shards have fewer voters than they should."

      - alert: AiondShardsUnavailable
        expr: max by (job) (aion_shards_longest_outage_seconds) > 30
        labels: { severity: critical }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-shard-has-no-quorum
          summary: "A shard has taken no writes for {{ $value }} s: aionctl shards list --problems."

      - alert: AiondVerdictCritical
        expr: max by (job) (aion_verdict{verdict="critical"}) == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#alerts
          summary: "The verdict is critical, as for an emptied or unconfirmed catalog: aionctl status."

      - alert: AiondShardsUnwatched
        expr: group by (job) (up{job=~"aiond(-.*)?"}) unless on (job) aion_shards
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#the-group-has-no-leader
          summary: "No leader reports the conditions of shards."

      - alert: AiondShardsFailOverOften
        expr: >
          count_over_time((sum by (job, cause) (increase(aion_shard_seals_total[2m])) > 0)[30m:2m]) > 5
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#frequent-failovers
          summary: "Shards keep losing their leaders: {{ $labels.cause }}."

      - alert: AiondRepairsWait
        expr: max by (job) (aion_shards_waiting_for_maintenance) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-shard-is-not-repaired
          summary: "{{ $value }} shards need a voter, and maintenance is off or paused."

      - alert: AiondNodeFull
        expr: max by (job) (aion_nodes_full) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-node-is-full
          summary: "{{ $value }} nodes stay above the shed watermark: aionctl nodes."

      - alert: AiondShardsWaitForRoom
        expr: max by (job) (aion_shards_waiting_for_room) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#no-node-has-room
          summary: "{{ $value }} shards need a replica, and no node has room: add a node."

      - alert: AiondNoRoomToLoseANode
        expr: max by (job) (aion_shards_without_spare_room) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#no-node-has-room
          summary: "{{ $value }} shards of the largest node would fit nowhere if it were lost."

      - alert: AiondNodeDown
        expr: >
          min by (job, node) (aiondb_distributed_control_plane_node_live
            and on (job, instance) aion_raft_has_leader == 1) == 0
          unless on (job, node) sum by (job, node) (aiondb_distributed_replication_node_voters
            + aiondb_distributed_replication_node_learners) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-node-is-down
          summary: "Node {{ $labels.node }} is down."

      - alert: AiondNodeOutOfSpace
        expr: min by (job, node) (aion_nodes_disk_free_bytes / aion_nodes_disk_capacity_bytes) < 0.03
        for: 2m
        labels: { severity: critical }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-node-is-full
          summary: "The disk of node {{ $labels.node }} is more than 97 % full."

      - alert: AiondNodeCertificateExpires
        expr: >
          max by (job, node) (aion_nodes_certificate_expiry_seconds) - time() < 14 * 86400
          unless on (job, node)
          aion_nodes_certificate_expiry_seconds - time() > aion_nodes_certificate_lifetime_seconds / 4
        for: 2m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#a-certificate-expires
          summary: "The certificate of node {{ $labels.node }} has less than 14 days left."

      - alert: AiondMetadataFillsUp
        # Members before 0.7.0 do not export their room, which is 256 MiB.
        expr: >-
          max by (job) (aion_metadata_bytes / aion_metadata_room_bytes or aion_metadata_bytes / 2 ^ 28) > 0.9
        for: 2m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#metadata-is-full
          summary: "Metadata takes over 90 % of its room. Beyond the room, new entries are refused."

      - alert: AiondBackupFails
        expr: aion_backup_failed == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#backups-fail
          summary: "The scheduled backups of {{ $labels.instance }} fail; its /status says why."

      - alert: AiondBackupIsOld
        expr: time() - max by (job) (aion_backup_timestamp_seconds) > 26 * 3600
        for: 1h
        labels: { severity: warning }
        annotations:
          runbook_url: Docs/Operating/Troubleshooting.md#backups-fail
          summary: "No backup of the catalog was saved in the last 26 hours."
