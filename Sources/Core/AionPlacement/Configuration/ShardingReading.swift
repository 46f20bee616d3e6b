import AionText

/// Reads or checks all settings, and collects the problems.
struct ShardingReading {
  private(set) var values = ShardingConfiguration()
  /// By `ShardingSetting.key`. A refusal blames one of them.
  private(set) var given: [String: ConfiguredValue] = [:]
  private var problems: [ConfigurationRefusal.Problem] = []

  var refusal: ConfigurationRefusal? {
    problems.isEmpty ? nil : ConfigurationRefusal(problems: problems)
  }

  /// For each setting, the first source that has it counts.
  init(_ sources: [ConfigurationSource]) {
    for source in sources {
      problems += source.unknownNames.map { name in
        ConfigurationRefusal.Problem(
          name: name, source: source.name, value: "…", complaint: "there is no such key",
          allowed: ShardingSetting.all.map(\.key).joined(separator: ", "))
      }
    }
    for setting in ShardingSetting.all {
      guard let value = sources.lazy.compactMap({ $0.value(of: setting) }).first else { continue }
      given[setting.key] = value
      do throws(ValueComplaint) { try setting.read(value.text.trimmed, &values) } catch {
        refuse(setting.key, complaint: error.text, allowed: setting.allowed)
      }
    }
    checkCombinations()
  }

  init(checking configuration: ShardingConfiguration) {
    values = configuration
    for setting in ShardingSetting.all {
      given[setting.key] = ConfiguredValue(
        text: setting.written(values),
        origin: .source("ShardingConfiguration", as: setting.name.key))
      do throws(ValueComplaint) { try setting.check(values) } catch {
        refuse(setting.key, complaint: error.text, allowed: setting.allowed)
      }
    }
    checkCombinations()
  }

  private mutating func checkCombinations() {
    guard problems.isEmpty else { return }
    let limit = PlacementLimits.placementsPerShard
    let (factor, learners) = (values.replicationFactor, values.maxLearnersPerShard)
    guard factor + learners <= limit else {
      return refuse(
        "max_learners_per_shard", "replication_factor",
        complaint: "\(factor) voters and \(learners) learners are too many",
        allowed: "at most \(limit) replicas of a shard")
    }
    // A node would otherwise shed the replicas that it has just been given.
    let marks = values.marks
    let higher = [(key: "shed_mark", mark: marks.shed), (key: "repair_mark", mark: marks.repair)]
    guard let (key, mark) = higher.first(where: { $0.mark < marks.fill }) else { return }
    refuse(
      key, "fill_mark",
      complaint: "\(ShardingKey.filePrefix)\(key) is \(mark), and fill_mark is \(marks.fill)",
      allowed: "a fill_mark that is not above shed_mark and repair_mark")
  }

  /// Blames the first of the keys that is given.
  private mutating func refuse(_ keys: String..., complaint: String?, allowed: String) {
    guard let value = keys.compactMap({ given[$0] }).first,
      case .source(let source, let name) = value.origin
    else { return }
    problems.append(
      ConfigurationRefusal.Problem(
        name: name, source: source, value: value.text, complaint: complaint, allowed: allowed))
  }
}
