extension Parser {
  /// Parses a command of the replication protocol.
  ///
  /// - Returns: nil for any other statement.
  mutating func replicationCommand(
    _ word: String
  ) throws(PostgresError) -> ReplicationCommand? {
    switch word {
    case "identify_system":
      advance()
      return .identifySystem
    case "create_replication_slot":
      advance()
      return .createSlot(try slotRequest())
    case "drop_replication_slot":
      advance()
      return .dropSlot(try name(), waits: accept("wait"))
    case "start_replication":
      advance()
      return .start(try streamRequest())
    case "base_backup", "timeline_history", "read_replication_slot":
      throw .physicalReplication(word.uppercased())
    default: return nil
    }
  }

  /// `name [TEMPORARY] LOGICAL plugin [options]`
  private mutating func slotRequest() throws(PostgresError) -> ReplicationCommand.SlotRequest {
    let name = try slotName()
    let isTemporary = accept("temporary")
    if isAt("physical") { throw .physicalReplication("a physical slot") }
    try expect("logical")
    var request = ReplicationCommand.SlotRequest(
      name: name, plugin: try plugin(), isTemporary: isTemporary)
    let isList = accept(sign: "(")
    while !isAtEnd, !isAt(sign: ";"), !isAt(sign: ")") {
      // The syntax differs between PostgreSQL versions.
      if accept("snapshot") {
        request.usesSnapshot = try usesSnapshot(try string())
      } else if accept("use_snapshot") {
        request.usesSnapshot = true
      } else if accept("two_phase") {
        // The option has no effect, because there are no prepared transactions.
        if case .string = token.kind { advance() }
      } else if !accept("noexport_snapshot"), !accept("export_snapshot"), !accept(sign: ",") {
        throw unexpected()
      }
    }
    if isList { try expect(sign: ")") }
    return request
  }

  private func usesSnapshot(_ word: String) throws(PostgresError) -> Bool {
    guard word != "export" else {
      throw PostgresError.notOffered(
        "snapshots are not exported here",
        hint: "SNAPSHOT 'use' in a transaction reads the version from which the slot goes on.")
    }
    return word == "use"
  }

  /// As in PostgreSQL, a slot name must be valid without quotes.
  private mutating func slotName() throws(PostgresError) -> String {
    let name = try name()
    let isPlain = name.utf8.allSatisfy {
      (0x61...0x7A).contains($0) || (0x30...0x39).contains($0) || $0 == 0x5F
    }
    guard isPlain, name.utf8.count < 64 else {
      throw PostgresError(
        "42602", "replication slot name \"\(name)\" is invalid",
        hint: "It has up to 63 lower case letters, digits and underscores.")
    }
    return name
  }

  private mutating func plugin() throws(PostgresError) -> OutputPlugin {
    let name = try name()
    guard let plugin = OutputPlugin(rawValue: name) else {
      throw PostgresError(
        .undefinedObject, "there is no output plugin \"\(name)\" here",
        hint: "json writes a line for each changed row (pg_recvlogical -P json); pgoutput is for "
          + "subscriptions.")
    }
    return plugin
  }

  /// `SLOT name LOGICAL position [(option value, …)]`
  private mutating func streamRequest() throws(PostgresError) -> ReplicationCommand.StreamRequest {
    guard accept("slot") else { throw .physicalReplication("a physical stream") }
    let slot = try slotName()
    guard accept("logical") else { throw .physicalReplication("a physical stream") }
    var request = ReplicationCommand.StreamRequest(slot: slot, position: try position())
    guard accept(sign: "(") else { return request }
    repeat {
      let option = try name()
      var value = "true"
      if case .string(let text) = token.kind {
        advance()
        value = text
      }
      try set(option, to: value, in: &request)
    } while accept(sign: ",")
    try expect(sign: ")")
    return request
  }

  private func set(
    _ option: String, to value: String, in request: inout ReplicationCommand.StreamRequest
  ) throws(PostgresError) {
    switch option {
    case "publication_names":
      var publications: [Publication] = []
      for name in value.split(separator: ",") {
        let name = name.filter { $0 != "\"" && $0 != " " }
        guard let publication = Publication(rawValue: name) else {
          throw PostgresError(
            .undefinedObject, "publication \"\(name)\" does not exist",
            hint: "There are \(Publication.allCases.map(\.rawValue).joined(separator: " and ")).")
        }
        publications.append(publication)
      }
      request.publications = publications
    case "copy": request.copies = ["true", "on", "yes", "1"].contains(value.lowercased())
    case "proto_version": request.isSubscription = true
    // These options do not affect the stream.
    case "binary", "streaming", "two_phase", "messages", "origin": break
    default:
      throw PostgresError(
        .invalidParameterValue, "unrecognized option \"\(option)\"",
        hint: "There are publication_names and copy.")
    }
  }

  /// Reads the raw text, because the part after the slash may lex as a number, a word, or both.
  private mutating func position() throws(PostgresError) -> LogSequenceNumber {
    let place = token.place
    let word = rest.prefix { !$0.isWhitespace && $0 != "(" && $0 != ";" }
    guard let position = LogSequenceNumber(String(word)) else {
      throw PostgresError(
        .syntaxError, "invalid position \"\(word.prefix(60))\"",
        hint: "It is written like 0/1A2B.", position: place)
    }
    while !isAtEnd, token.place < place + word.utf8.count { advance() }
    return position
  }
}
