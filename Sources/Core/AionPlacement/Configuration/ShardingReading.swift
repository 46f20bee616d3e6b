import AionText

/// Reads the settings one by one, and collects the problems.
struct ShardingReading {
  private let sources: [ConfigurationSource]
  /// The origins of values that are not defaults, by the settings' keys in a file.
  private(set) var origins: [String: ConfigurationOrigin] = [:]
  private(set) var problems: [ConfigurationRefusal.Problem] = []

  init(_ sources: [ConfigurationSource]) {
    self.sources = sources
    for source in sources {
      for name in source.unknownNames {
        problems.append(
          ConfigurationRefusal.Problem(
            name: name, source: source.name, value: "…", complaint: "there is no such key",
            allowed: (ShardingKey.allCases.map(\.rawValue) + MaintenanceKey.allCases.map(\.rawValue)
              + NewTableKey.allCases.map(\.rawValue))
              .joined(separator: ", ")))
      }
    }
  }

  mutating func set<Value>(
    _ path: WritableKeyPath<ShardingConfiguration, Value>, _ setting: Setting<Value>,
    in configuration: inout ShardingConfiguration
  ) {
    guard let written = written(setting.name) else { return }
    origins[setting.name.key] = written.origin
    do throws(ValueComplaint) {
      configuration[keyPath: path] = try setting.form.parse(written.text.trimmed)
    } catch {
      refuse(written, complaint: error.text, allowed: setting.form.allowed)
    }
  }

  /// Checks the common limit on voters and learners of a shard.
  mutating func checkReplicas(of configuration: ShardingConfiguration) {
    let limit = PlacementLimits.placementsPerShard
    let (factor, learners) = (configuration.replicationFactor, configuration.maxLearnersPerShard)
    guard factor + learners > limit, problems.isEmpty else { return }
    guard
      let written = written(ShardingSettings.maxLearnersPerShard.name)
        ?? written(ShardingSettings.replicationFactor.name)
    else { return }
    refuse(
      written, complaint: "\(factor) voters and \(learners) learners are too many",
      allowed: "at most \(limit) replicas of a shard")
  }

  /// A node would otherwise shed the replicas that it has just been given.
  mutating func check(_ marks: SpaceMarks) {
    let others = [
      (marks.shed, ShardingSettings.shedMark), (marks.repair, ShardingSettings.repairMark),
    ]
    for (mark, setting) in others where mark < marks.fill && problems.isEmpty {
      guard let written = written(setting.name) ?? written(ShardingSettings.fillMark.name) else {
        continue
      }
      refuse(
        written, complaint: "\(setting.name.key) is \(mark), and fill_mark is \(marks.fill)",
        allowed: "a fill_mark that is not above shed_mark and repair_mark")
    }
  }

  /// The value in the first source that has the setting.
  private func written(_ name: SettingName) -> ConfiguredValue? {
    sources.lazy.compactMap { $0.value(of: name) }.first
  }

  private mutating func refuse(_ written: ConfiguredValue, complaint: String?, allowed: String) {
    guard case .source(let source, let name) = written.origin else { return }
    problems.append(
      ConfigurationRefusal.Problem(
        name: name, source: source, value: written.text, complaint: complaint, allowed: allowed))
  }
}
