/// A command of the streaming replication protocol (PostgreSQL's manual, chapter 55.4).
package enum ReplicationCommand: Hashable, Sendable {
  case identifySystem
  case createSlot(SlotRequest)
  /// - Parameter waits: For the end of a stream, as subscriptions ask; a slot that is not there
  ///   counts as dropped then.
  case dropSlot(String, waits: Bool)
  case start(StreamRequest)

  package struct SlotRequest: Hashable, Sendable {
    package var name: String
    package var plugin: OutputPlugin
    /// Whether it ends with the connection.
    package var isTemporary = false
    /// Whether the transaction reads the version from which the slot goes on.
    package var usesSnapshot = false
  }

  package struct StreamRequest: Hashable, Sendable {
    package var slot: String
    /// `zero`: where the slot is.
    package var position: LogSequenceNumber
    package var publications: [Publication]?
    /// Whether the rows that there are come before the changes.
    package var copies = false
    /// Whether a PostgreSQL asks, which keeps its place itself.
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

/// How changes are written to a client.
package enum OutputPlugin: String, Hashable, Sendable {
  /// For subscriptions of a PostgreSQL.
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
