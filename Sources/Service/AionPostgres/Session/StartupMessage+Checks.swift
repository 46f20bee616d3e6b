import AionSQL

extension StartupMessage {
  /// - Returns: The requested role.
  /// - Throws: If the role is missing, or physical replication is requested.
  func checkedUser() throws(PostgresError) -> String {
    guard let user = self["user"], !user.isEmpty else {
      throw PostgresError(
        .invalidAuthorization, "no PostgreSQL user name specified in startup packet", isFatal: true)
    }
    // A true value requests physical replication.
    let replication = self["replication"]?.lowercased() ?? "false"
    guard ["false", "off", "no", "0", "database"].contains(replication) else {
      throw PostgresError.physicalReplication("this kind of replication").fatal
    }
    return user
  }

  var wantsReplication: Bool { self["replication"]?.lowercased() == "database" }

  func checkDatabase() throws(PostgresError) {
    let asked = self["database"] ?? self["user"] ?? ""
    guard asked == Relation.database else {
      throw PostgresError(
        .invalidCatalogName, "database \"\(asked)\" is not served here",
        hint: "The control plane is read in database \"\(Relation.database)\".", isFatal: true)
    }
  }

  /// The reply to a newer minor version of the protocol, or to unknown protocol options.
  var negotiation: [BackendMessage] {
    let unknown = parameters.map(\.name).filter { $0.hasPrefix("_pq_.") }
    return minorVersion > 0 || !unknown.isEmpty
      ? [.negotiateProtocolVersion(unknownOptions: unknown)] : []
  }

  /// The parameters that name settings.
  var settings: [Parameter] {
    parameters.filter {
      !["user", "database", "options", "replication"].contains($0.name)
        && !$0.name.hasPrefix("_pq_.")
    }
  }

  /// The settings in the parameter `options`: `-c name=value` or `--name=value`.
  func options() throws(PostgresError) -> [Parameter] {
    var words = optionWords[...]
    var given: [Parameter] = []
    while let word = words.popFirst() {
      let text = word == "-c" ? words.popFirst() ?? "" : String(word.dropFirst(2))
      let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard word.hasPrefix("-c") || word.hasPrefix("--"), parts.count == 2 else {
        throw PostgresError(
          .syntaxError, "invalid argument in options: \"\(word == "-c" ? text : word)\"",
          hint: "Write -c name=value, with a backslash before each blank in the value.")
      }
      given.append(Parameter(String(parts[0].replacing("-", with: "_")), String(parts[1])))
    }
    return given
  }

  /// Splits at white space, unless a backslash escapes it.
  private var optionWords: [String] {
    var words = [""]
    var rest = (self["options"] ?? "")[...]
    while let character = rest.popFirst() {
      if character.isWhitespace {
        words.append("")
      } else {
        words[words.count - 1].append(character == "\\" ? rest.popFirst() ?? "\\" : character)
      }
    }
    return words.filter { !$0.isEmpty }
  }
}
