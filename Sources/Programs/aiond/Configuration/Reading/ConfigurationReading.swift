package import AionPlacement
package import AionText

/// Reads settings one by one, and collects the problems, so that all are reported together.
///
///     var reading = ConfigurationReading([.flags(given), .environment(…), try .file(path)])
///     let listen = reading.read(Settings.listen)
///     let sharding = reading.readSharding()
///     let effective = try reading.finish()
package struct ConfigurationReading: Sendable {
  private let layers: [ConfigurationLayer]
  private var known: [SettingName] = []
  private var rows: [EffectiveSetting] = []
  private var problems: [ConfigurationRefusal.Problem] = []
  private var missing: [String] = []
  private var warnings: [String] = []

  /// - Parameter layers: The layers by priority. The first one that has a setting decides.
  package init(_ layers: [ConfigurationLayer]) { self.layers = layers }

  /// The value of a setting. This is the default if no layer has it, or if the value is wrong;
  /// `finish` then reports the wrong value.
  package mutating func read<Value>(_ setting: Setting<Value>) -> Value {
    known += setting.names
    guard let (text, name, layer) = written(setting) else {
      note(setting, setting.standard, .standard)
      return setting.standard
    }
    if let other = setting.names.first(where: { $0 != name && layer.text(of: $0) != nil }) {
      refuse(setting, complaint: "\(layer.ownName(other)) is the same setting; leave one out")
    }
    do throws(ValueComplaint) {
      let value = try setting.form.parse(text.trimmed)
      note(setting, value, .source(layer.name, as: layer.ownName(name)))
      return value
    } catch {
      problems.append(
        ConfigurationRefusal.Problem(
          name: layer.ownName(name), source: layer.name,
          value: setting.isSecret ? redacted : text,
          complaint: setting.isSecret ? nil : error.text, allowed: setting.form.allowed))
      return setting.standard
    }
  }

  /// Whether a layer has the setting, be it with its default value.
  package func isGiven<Value>(_ setting: Setting<Value>) -> Bool { written(setting) != nil }

  /// Refuses a value that is allowed by itself, but not together with other values.
  ///
  /// - Parameter setting: A setting that was read. The refusal shows its text.
  package mutating func refuse<Value>(
    _ setting: Setting<Value>, complaint: String, allowed: String? = nil
  ) {
    let found = written(setting)
    let text = found?.text ?? setting.form.written(setting.standard)
    problems.append(
      ConfigurationRefusal.Problem(
        name: found.map { $0.layer.ownName($0.name) } ?? setting.name.key,
        source: found?.layer.name ?? "default", value: setting.isSecret ? redacted : text,
        complaint: complaint, allowed: allowed ?? setting.form.allowed))
  }

  /// Refuses a setting that has no value and needs one, and says how to give it.
  ///
  /// - Parameters:
  ///   - placeholder: What stands for the value: `--data DIR`.
  ///   - reason: Why it is needed; nil if it always is.
  package mutating func refuseMissing<Value>(
    _ setting: Setting<Value>, as placeholder: String, because reason: String? = nil
  ) {
    let name = setting.name
    let ways = "\(name.flag) \(placeholder), \(name.environment)=\(placeholder)"
    missing.append(
      "\(name.key) must be given: \(ways), or \"\(name.key)\" in the configuration file"
        + (reason.map { "; \($0)" } ?? ""))
  }

  /// The configuration of sharding, under `distributed.sharding`.
  package mutating func readSharding() -> ShardingConfiguration {
    known += ShardingSetting.all.map(\.name)
    do throws(ConfigurationRefusal) {
      let sharding = try ShardingConfiguration(from: layers.map(\.shardingSource))
      rows += ShardingSetting.shown.map { setting in
        EffectiveSetting(
          summary: setting.summary, value: setting.written(sharding),
          origin: sharding.origin(of: setting), isSecret: false)
      }
      warnings += sharding.warnings
      return sharding
    } catch {
      problems += error.problems
      return ShardingConfiguration()
    }
  }

  /// The values of all settings. To be called after the last one was read.
  ///
  /// - Throws: All missing and wrong values, and all unknown names in layers that only this program
  ///   uses.
  package func finish() throws(SettingsRefusal) -> EffectiveConfiguration {
    let unknown = unknownNames(inShared: false)
    guard unknown.isEmpty, problems.isEmpty, missing.isEmpty else {
      let listed = unknown.prefix(SettingsRefusal.listedNames).map(problem)
      throw SettingsRefusal(
        missing: missing, problems: listed + problems, unlistedNames: unknown.count - listed.count)
    }
    let ignored = unknownNames(inShared: true).map(problem)
    return EffectiveConfiguration(
      settings: rows,
      warnings: warnings
        + ignored.map { "\($0.name) (\($0.source)) is no setting; there are \($0.allowed)" })
  }

  /// The text in the first layer that has the setting, under one of its names.
  private func written<Value>(
    _ setting: Setting<Value>
  ) -> (text: String, name: SettingName, layer: ConfigurationLayer)? {
    for layer in layers {
      for name in setting.names {
        if let text = layer.text(of: name) { return (text, name, layer) }
      }
    }
    return nil
  }

  private mutating func note<Value>(
    _ setting: Setting<Value>, _ value: Value, _ origin: ConfigurationOrigin
  ) {
    rows.append(
      EffectiveSetting(
        summary: setting.summary,
        value: setting.isSecret ? redacted : setting.form.written(value),
        origin: origin, isSecret: setting.isSecret))
  }

  private func unknownNames(inShared: Bool) -> [(name: String, layer: ConfigurationLayer)] {
    layers.filter { $0.isShared == inShared }.flatMap { layer in
      let names = Set(known.map(layer.claimedName))
      return layer.claimed.filter { !names.contains($0) }.map { (name: $0, layer: layer) }
    }
  }

  private func problem(
    ofUnknown name: String, in layer: ConfigurationLayer
  ) -> ConfigurationRefusal.Problem {
    ConfigurationRefusal.Problem(
      name: name, source: layer.name, value: "…", complaint: "there is no such setting",
      allowed: closest(to: name, among: Set(known.map(layer.claimedName))))
  }

  /// The most similar names. A list of all names would hide them.
  private func closest(to name: String, among names: Set<String>) -> String {
    let ranked = names.map { (editDistance($0, name), $0) }.sorted(by: <)
    return ranked.prefix(3).map(\.1).joined(separator: ", ")
      + (names.count > 3 ? " and \(names.count - 3) others" : "")
  }
}

private let redacted = "<redacted>"

extension Setting {
  fileprivate var names: [SettingName] { [name] + synonyms }
}

extension ConfigurationLayer {
  fileprivate var shardingSource: ConfigurationSource {
    ConfigurationSource(name, nameOf: { ownName($0.name) }, textOf: { text(of: $0.name) })
  }
}

/// The number of letters to insert, remove or replace to turn one text into the other.
private func editDistance(_ left: String, _ right: String) -> Int {
  let right = Array(right.utf8)
  var row = Array(0...right.count)
  for (line, letter) in left.utf8.enumerated() {
    var diagonal = row[0]
    row[0] = line + 1
    for column in right.indices {
      let exchanged = diagonal + (letter == right[column] ? 0 : 1)
      diagonal = row[column + 1]
      row[column + 1] = min(exchanged, row[column] + 1, diagonal + 1)
    }
  }
  return row[right.count]
}
