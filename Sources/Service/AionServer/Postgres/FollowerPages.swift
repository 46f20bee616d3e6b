#if PostgreSQL
  import AionModel
  import AionPostgres
  import AionRPC
  import AionSQL

  extension StatusPage.Follower {
    init(_ slot: SlotStatus, of applied: LogIndex) {
      self.slot = slot.name
      application = slot.stream?.application
      confirmed = slot.confirmed.lastIndex.rawValue
      lag = applied.rawValue - min(applied.rawValue, confirmed)
    }
  }

  extension ServiceStatus.Streams {
    /// The counters of clients that follow the catalog.
    init(_ meters: ReplicationMeters) {
      self.init(
        started: meters.sessionsStarted.value, succeeded: meters.sessionsSucceeded.value,
        failed: meters.sessionsFailed.value, reconnects: meters.reconnects.value,
        bytes: meters.bytesSent.value, statusUpdates: meters.statusUpdates.value)
    }
  }

  extension MetricsPage {
    /// The first six metrics correspond to those of standbys (`add(_: ServiceStatus.Primary)`).
    mutating func addFollowers(_ server: PostgresServer, of applied: LogIndex) {
      let meters = server.meters
      let counters = [
        (
          "sessions_started", "Streams of changes that PostgreSQL clients began.",
          meters.sessionsStarted
        ),
        (
          "sessions_succeeded", "Streams that the client ended, or the end of this member.",
          meters.sessionsSucceeded
        ),
        (
          "sessions_failed", "Streams that ended with an error, or because the client was silent.",
          meters.sessionsFailed
        ),
        ("reconnects", "Streams whose slot had one before.", meters.reconnects),
        ("wal_bytes_sent", "Bytes of changes sent to PostgreSQL clients.", meters.bytesSent),
        (
          "standby_status_updates_received", "Messages in which clients said how far they are.",
          meters.statusUpdates
        ),
      ]
      for (name, help, meter) in counters {
        page.single("aiondb_replica_sender_\(name)", .untyped, help, meter.value)
      }
      page.single(
        "aion_postgres_rows_sent_total", .counter, "Changed rows sent to PostgreSQL clients.",
        meters.rowsSent.value)
      page.single(
        "aion_postgres_copies_sent_total", .counter,
        "Times that a PostgreSQL client was sent all rows of the catalog anew.", meters.copies.value
      )
      addSlots(server.slots, of: applied)
    }

    private mutating func addSlots(_ slots: [SlotStatus], of applied: LogIndex) {
      let (active, lag) = ("aion_postgres_slot_active", "aion_postgres_slot_lag")
      page.family(active, .gauge, "1 if a client streams from the slot, else 0.")
      for slot in slots { page.sample(active, [("slot", slot.name)], slot.stream == nil ? 0 : 1) }
      page.family(lag, .gauge, "Log entries that the slot's client has not confirmed.")
      for slot in slots {
        page.sample(lag, [("slot", slot.name)], StatusPage.Follower(slot, of: applied).lag)
      }
    }
  }
#endif
