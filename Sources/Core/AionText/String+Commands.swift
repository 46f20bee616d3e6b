extension String {
  /// The commands of `aionctl` that connect to a group.
  private static let connecting: Set<Substring> = [
    "changes", "compact", "databases", "hold", "maintenance", "members", "metadata", "nodes",
    "policies", "resolve", "roles", "shards", "snapshot", "standbys", "status", "streams", "tables",
    "txns", "upgrade",
  ]

  /// The message, with a connection in each command of `aionctl` that has none. Pasted without it,
  /// a command would reach the group of whatever context is current.
  ///
  /// The options go before the subcommand, because the end of a command in a sentence is not known.
  /// Text in double quotes is a user's, and stays.
  package func addingConnection(_ options: String?) -> String {
    guard let options, utf8.firstRange(of: "aionctl ".utf8) != nil else { return self }
    return replacing(/"(?:[^"\\\n]|\\.)*"|\baionctl ([a-z]+)\b/) { match in
      let rest = self[match.range.upperBound...].prefix { !";\n".contains($0) }
      guard let word = match.1, Self.connecting.contains(word), !rest.contains(" -s ") else {
        return match.0
      }
      return "aionctl \(options) \(word)"
    }
  }
}
