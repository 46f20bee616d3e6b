import AionText

/// A source of values, which has its own names for the keys.
public struct ConfigurationSource: Sendable {
  /// The source's name for people, such as `environment` or `file /etc/aiondb.toml`.
  public let name: String
  private let nameOf: @Sendable (ShardingKey) -> String
  private let nameOfNewTableKey: @Sendable (NewTableKey) -> String
  package var nameOfMaintenanceKey: @Sendable (MaintenanceKey) -> String
  private let lookup: @Sendable (String) -> String?
  /// Names in this source that have the prefix of sharding but are no keys; sorted.
  let unknownNames: [String]

  /// - Parameter values: The variables by name. Variables with other prefixes are ignored.
  public static func environment(_ values: [String: String]) -> ConfigurationSource {
    ConfigurationSource(
      name: "environment", prefix: ShardingKey.environmentPrefix, values: values,
      nameOf: \.environmentName, nameOfNewTableKey: \.environmentName,
      nameOfMaintenanceKey: \.environmentName)
  }

  /// - Parameter values: The values by full name, such as `distributed.sharding.enabled`. Other
  ///   sections are ignored.
  public static func file(_ path: String, _ values: [String: String]) -> ConfigurationSource {
    ConfigurationSource(
      name: "file \(path)", prefix: ShardingKey.filePrefix, values: values, nameOf: \.fileName,
      nameOfNewTableKey: \.fileName, nameOfMaintenanceKey: \.fileName)
  }

  /// A source that looks up one key at a time. It cannot report misspelled names. It is asked for
  /// the times, such as `replace_after`, by their names in a file.
  ///
  /// - Parameter nameOfNewTableKey: The source's names for the keys that concern new tables.
  public init(
    name: String, nameOf: @escaping @Sendable (ShardingKey) -> String,
    nameOfNewTableKey: @escaping @Sendable (NewTableKey) -> String = \.fileName,
    lookup: @escaping @Sendable (String) -> String?
  ) {
    self.name = name
    self.nameOf = nameOf
    self.nameOfNewTableKey = nameOfNewTableKey
    nameOfMaintenanceKey = \.fileName
    self.lookup = lookup
    unknownNames = []
  }

  private init(
    name: String, prefix: String, values: [String: String],
    nameOf: @escaping @Sendable (ShardingKey) -> String,
    nameOfNewTableKey: @escaping @Sendable (NewTableKey) -> String,
    nameOfMaintenanceKey: @escaping @Sendable (MaintenanceKey) -> String
  ) {
    self.name = name
    self.nameOf = nameOf
    self.nameOfNewTableKey = nameOfNewTableKey
    self.nameOfMaintenanceKey = nameOfMaintenanceKey
    lookup = { values[$0] }
    let known = Set(
      ShardingKey.allCases.map(nameOf) + NewTableKey.allCases.map(nameOfNewTableKey)
        + MaintenanceKey.allCases.map(nameOfMaintenanceKey))
    unknownNames = values.keys.filter { $0.hasPrefix(prefix) && !known.contains($0) }.sorted()
  }

  func value(of setting: SettingName) -> ConfiguredValue? {
    let key = String(setting.key.dropFirst(ShardingKey.filePrefix.count))
    let ownName =
      ShardingKey(rawValue: key).map(nameOf) ?? NewTableKey(rawValue: key).map(nameOfNewTableKey)
      ?? MaintenanceKey(rawValue: key).map(nameOfMaintenanceKey)
    guard let ownName, let text = lookup(ownName) else { return nil }
    return ConfiguredValue(text: text, origin: .source(name, as: ownName))
  }
}

/// The origin of a value.
public enum ConfigurationOrigin: Hashable, Sendable, CustomStringConvertible {
  case standard
  case source(String, as: String)

  public var description: String {
    switch self {
    case .standard: "default"
    case .source(let source, let name): "\(source), \(name)"
    }
  }
}

/// The text of a value, before it is parsed.
struct ConfiguredValue {
  let text: String
  let origin: ConfigurationOrigin
}
