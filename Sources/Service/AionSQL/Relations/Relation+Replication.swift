// PostgreSQL's views of replication slots and streams.

extension Relation {
  static let replication: [Relation] = [
    Relation(
      .catalog, "pg_replication_slots",
      """
      slot_name name, plugin name, slot_type text, datoid oid, database name, temporary bool, \
      active bool, active_pid int4, xmin xid, catalog_xmin xid, restart_lsn text, \
      confirmed_flush_lsn text, wal_status text, safe_wal_size int8, two_phase bool
      """
    ) { context in
      context.server.slots.map { slot in
        [
          SQLValue(slot.name), SQLValue(slot.plugin.rawValue), SQLValue("logical"), .null,
          SQLValue(Relation.database), SQLValue(slot.isTemporary),
          SQLValue(slot.stream != nil), slot.stream.map { SQLValue($0.process) } ?? .null, .null,
          .null, SQLValue("\(slot.confirmed)"), SQLValue("\(slot.confirmed)"),
          SQLValue("unreserved"), .null, SQLValue(false),
        ]
      }
    },
    Relation(
      .catalog, "pg_stat_replication",
      """
      pid int4, usesysid oid, usename name, application_name text, client_addr text, \
      client_hostname text, client_port int4, backend_start timestamptz, backend_xmin xid, \
      state text, sent_lsn text, write_lsn text, flush_lsn text, replay_lsn text, \
      write_lag interval, flush_lag interval, replay_lag interval, sync_priority int4, \
      sync_state text, reply_time timestamptz
      """
    ) { context in
      guard context.session.user.reading == .everything else { return [] }
      return context.server.slots.compactMap { slot in
        slot.stream.map { stream in
          [
            SQLValue(stream.process), SQLValue(context.roleNumbers[stream.user]),
            SQLValue(stream.user), SQLValue(stream.application), SQLValue(stream.address), .null,
            .null, .null, .null, SQLValue("streaming"), SQLValue("\(stream.sent)"),
            SQLValue("\(stream.written)"), SQLValue("\(slot.confirmed)"),
            SQLValue("\(stream.applied)"), .null, .null, .null, .integer(0), SQLValue("async"),
            stream.lastReply.map { .integer($0) } ?? .null,
          ]
        }
      }
    },
  ]
}
