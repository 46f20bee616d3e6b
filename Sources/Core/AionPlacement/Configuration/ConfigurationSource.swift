import AionText

/// A source of values, which has its own names for the keys.
public struct ConfigurationSource: Sendable {
  /// The source's name for people, such as `environment` or `file /etc/aiondb.toml`.
  public let name: String
  private let nameOf: @Sendable (ShardingSetting) -> String
  private let textOf: @Sendable (ShardingSetting) -> String?
  /// Names in this source that have the prefix of sharding but are no keys; sorted.
  private(set) var unknownNames: [String] = []

  /// - Parameter values: The variables by name. Variables with other prefixes are ignored.
  public static func environment(_ values: [String: String]) -> ConfigurationSource {
    ConfigurationSource(
      name: "environment", prefix: ShardingKey.environmentPrefix, values: values,
      nameOf: \.name.environment)
  }

  /// - Parameter values: The values by full name, such as `distributed.sharding.enabled`. Other
  ///   sections are ignored.
  public static func file(_ path: String, _ values: [String: String]) -> ConfigurationSource {
    ConfigurationSource(
      name: "file \(path)", prefix: ShardingKey.filePrefix, values: values, nameOf: \.name.key)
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
    let ownName: @Sendable (ShardingSetting) -> String = { setting in
      ShardingKey(rawValue: setting.key).map(nameOf)
        ?? NewTableKey(rawValue: setting.key).map(nameOfNewTableKey) ?? setting.name.key
    }
    self.init(name, nameOf: ownName) { lookup(ownName($0)) }
  }

  package init(
    _ name: String, nameOf: @escaping @Sendable (ShardingSetting) -> String,
    textOf: @escaping @Sendable (ShardingSetting) -> String?
  ) {
    self.name = name
    self.nameOf = nameOf
    self.textOf = textOf
  }

  private init(
    name: String, prefix: String, values: [String: String],
    nameOf: @escaping @Sendable (ShardingSetting) -> String
  ) {
    self.init(name, nameOf: nameOf) { values[nameOf($0)] }
    let known = Set(ShardingSetting.all.map(nameOf))
    unknownNames = values.keys.filter { $0.hasPrefix(prefix) && !known.contains($0) }.sorted()
  }

  func value(of setting: ShardingSetting) -> ConfiguredValue? {
    textOf(setting).map { ConfiguredValue(text: $0, origin: .source(name, as: nameOf(setting))) }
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
