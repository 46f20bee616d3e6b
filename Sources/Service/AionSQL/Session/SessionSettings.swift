package struct SessionSettings: Hashable, Sendable {
  /// The state that a rollback restores. A missing setting has its default value.
  package struct Values: Hashable, Sendable {
    package var current: [String: String]
    /// The values that survive a commit, which excludes those of `SET LOCAL`.
    var lasting: [String: String]
  }

  package var values: Values
  /// The values that the session began with, which `RESET` restores.
  private var opening: [String: String]
  /// Whether this member is the leader. Clients see the other members as standbys.
  package var isLeading = true

  package init(user: SessionUser) {
    opening = ["session_authorization": user.name, "is_superuser": user.isSuperuser ? "on" : "off"]
    values = Values(current: opening, lasting: opening)
  }

  /// - Throws: `undefinedObject` for an unknown name.
  package func value(of name: String) throws(PostgresError) -> String {
    if let custom = SessionSetting.custom(name), let value = values.current[custom.name] {
      return value
    }
    return value(of: try Self.setting(name))
  }

  package func value(of setting: SessionSetting) -> String {
    if !isLeading, ["in_hot_standby", "transaction_read_only"].contains(setting.name) {
      return "on"
    }
    return self[setting.name]
  }

  /// The session's own value, regardless of leadership.
  package subscript(name: String) -> String {
    if let value = values.current[name] { return value }
    if SessionSetting.modes.contains(name) { return self["default_\(name)"] }
    return SessionSetting.named(name)?.standard ?? ""
  }

  func resetValue(of setting: SessionSetting) -> String {
    opening[setting.name] ?? setting.standard
  }

  static func setting(_ name: String) throws(PostgresError) -> SessionSetting {
    guard let setting = SessionSetting.named(name) else {
      throw PostgresError(
        .undefinedObject, "unrecognized configuration parameter \"\(name)\"",
        hint: "SHOW ALL lists those that have an effect here.")
    }
    return setting
  }

  // MARK: - Changes

  /// Finds the setting to change, or creates a custom one.
  private func changing(_ name: String) throws(PostgresError) -> SessionSetting {
    guard let custom = SessionSetting.custom(name) else { return try Self.setting(name) }
    let others = values.current.keys.count { $0 != custom.name && SessionSetting.named($0) == nil }
    guard others < 100 else {
      throw PostgresError(
        "54000", "a session has 100 settings of its own at most", hint: "RESET ALL removes them.")
    }
    return custom
  }

  /// Applies a setting of the startup message.
  package mutating func open(with name: String, _ text: String) throws(PostgresError) {
    let setting = try changing(name)
    guard !SessionSetting.modes.contains(setting.name) else {
      throw PostgresError.notOffered(
        "\(setting.name) holds for one transaction", hint: "Set default_\(setting.name).")
    }
    opening[setting.name] = try setting.accepted(text, inPlaceOf: value(of: setting))
    values = Values(current: opening, lasting: opening)
  }

  /// - Parameters:
  ///   - text: nil restores the value that the session began with.
  ///   - isLocal: Whether the value ends with the transaction. Transaction modes always do.
  package mutating func set(_ name: String, to text: String?, isLocal: Bool) throws(PostgresError) {
    let setting = try changing(name)
    var new = resetValue(of: setting)
    if let text { new = try setting.accepted(text, inPlaceOf: value(of: setting)) }
    if case .fixed = setting.values { return }
    keepModes()
    values.current[setting.name] = new
    if !isLocal, !SessionSetting.modes.contains(setting.name) { values.lasting[setting.name] = new }
  }

  package mutating func resetAll() {
    let modes = modes
    values = Values(current: opening, lasting: opening)
    keepModes(modes)
  }

  /// The values of `SessionSetting.modes`.
  package var modes: [String] { SessionSetting.modes.map { self[$0] } }

  /// Pins the modes of this transaction, so that a new default affects only later ones.
  package mutating func keepModes(_ given: [String]? = nil) {
    for (name, value) in zip(SessionSetting.modes, given ?? modes) { values.current[name] = value }
  }

  package mutating func commit() { values.current = values.lasting }

  // MARK: - Parsed values

  /// nil if the session has set no timeout.
  package var statementTimeout: Duration? { duration("statement_timeout") }
  package var idleTimeout: Duration? { duration("idle_in_transaction_session_timeout") }
  package var sessionTimeout: Duration? { duration("idle_session_timeout") }

  private func duration(_ name: String) -> Duration? {
    values.current[name].flatMap { Int($0) }.flatMap { $0 == 0 ? nil : .milliseconds($0) }
  }

  package var isLocal: Bool { values.current["aion.freshness"] == "local" }
  package var isRepeatable: Bool { !self["transaction_isolation"].hasPrefix("read ") }
  package var sendsWarnings: Bool {
    !SessionSetting.quietLevels.contains(self["client_min_messages"])
  }

  /// A change is its own transaction, so a default that was just set applies to it.
  package var isReadOnly: Bool {
    self["transaction_read_only"] == "on" || self["default_transaction_read_only"] == "on"
  }

  /// The schemas of `search_path` that exist.
  var searchPath: [Relation.Schema] {
    guard let path = values.current["search_path"] else { return [.tables] }
    var schemas: [Relation.Schema] = []
    for word in path.split(separator: ",").map({ String($0).trimmed }) {
      let name = word.hasPrefix("\"") ? word.filter { $0 != "\"" } : word.asciiSmall
      guard let schema = Relation.Schema(rawValue: name), !schemas.contains(schema) else {
        continue
      }
      schemas.append(schema)
    }
    return schemas
  }

  /// The schemas whose tables need no prefix.
  package var visibleSchemas: [Relation.Schema] {
    let path = searchPath
    return path.contains(.catalog) ? path : [.catalog] + path
  }

  package var style: TextStyle {
    TextStyle(isISO: values.current["IntervalStyle"] == "iso_8601", schemas: visibleSchemas)
  }
}
