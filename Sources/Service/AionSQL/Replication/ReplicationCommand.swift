/// A command of the streaming replication protocol (PostgreSQL's manual, chapter 55.4).
package enum ReplicationCommand: Hashable, Sendable {
  case identifySystem
  case createSlot(SlotRequest)
  /// - Parameter waits: Whether to wait for an active stream to end, as subscriptions request. A
  ///   missing slot then counts as dropped.
  case dropSlot(String, waits: Bool)
  case start(StreamRequest)

  package struct SlotRequest: Hashable, Sendable {
    package var name: String
    package var plugin: OutputPlugin
    /// Whether the slot ends with the connection.
    package var isTemporary = false
    /// Whether the transaction reads the version at which the slot starts.
    package var usesSnapshot = false
  }

  package struct StreamRequest: Hashable, Sendable {
    package var slot: String
    /// `zero` starts at the slot's confirmed position.
    package var position: LogSequenceNumber
    package var publications: [Publication]?
    /// Whether a copy of all rows precedes the changes.
    package var copies = false
    /// Whether the client is a PostgreSQL subscription, which tracks its own position.
    package var isSubscription = false
  }

  package var tag: String {
    switch self {
    case .identifySystem: "IDENTIFY_SYSTEM"
    case .createSlot: "CREATE_REPLICATION_SLOT"
    case .dropSlot: "DROP_REPLICATION_SLOT"
    case .start: "START_REPLICATION"
    }
  }

  package var columns: [ResultColumn] {
    switch self {
    case .identifySystem:
      [
        ResultColumn("systemid", .text), ResultColumn("timeline", .int4),
        ResultColumn("xlogpos", .text), ResultColumn("dbname", .text),
      ]
    case .createSlot:
      ["slot_name", "consistent_point", "snapshot_name", "output_plugin"].map {
        ResultColumn($0, .text)
      }
    case .dropSlot, .start: []
    }
  }
}

/// The format of a change stream.
package enum OutputPlugin: String, Hashable, Sendable {
  /// For PostgreSQL subscriptions.
  case pgoutput
  /// A line of JSON for each row.
  case json
}

extension PostgresError {
  /// - Parameter what: The subject of the sentence.
  package static func physicalReplication(_ what: String) -> PostgresError {
    PostgresError(
      .featureNotSupported, "\(what) needs PostgreSQL's own log, which does not exist here",
      hint: "CREATE SUBSCRIPTION … PUBLICATION catalog keeps a copy of the tables in a "
        + "PostgreSQL, and pg_recvlogical -P json follows them.")
  }
}
