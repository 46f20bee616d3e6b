import AionText
import Configuration

/// A source of values. The first layer that has a setting decides: flags before the environment,
/// and the environment before a file.
package struct ConfigurationLayer: Sendable {
  /// The layer's name for people: `flags`, `environment` or `file /etc/aiond.json`.
  package let name: String
  /// The name of a setting in this layer.
  let ownName: @Sendable (SettingName) -> String
  /// The names in this layer that look like the program's settings; sorted. One that no setting has
  /// is a mistake.
  let claimed: [String]
  /// Whether other programs may have such names there, too. A mistake is then only a warning.
  let isShared: Bool
  /// The name of a setting as `claimed` would have it.
  let claimedName: @Sendable (SettingName) -> String
  private let provider: any ConfigProvider
  private let keyOf: @Sendable (SettingName) -> AbsoluteConfigKey

  init(
    name: String, provider: some ConfigProvider, claimed: [String], isShared: Bool = false,
    ownName: @escaping @Sendable (SettingName) -> String,
    claimedName: (@Sendable (SettingName) -> String)? = nil,
    keyOf: @escaping @Sendable (SettingName) -> AbsoluteConfigKey
  ) {
    self.name = name
    self.provider = provider
    self.claimed = claimed.sorted()
    self.isShared = isShared
    self.ownName = ownName
    self.claimedName = claimedName ?? ownName
    self.keyOf = keyOf
  }

  /// The text of a value; nil if this layer does not have the setting.
  func text(of name: SettingName) -> String? {
    // Every layer here keeps its values as texts, so that only the setting's form decides what is
    // allowed.
    let found = try? provider.value(forKey: keyOf(name), type: .string).value
    guard case .string(let text)? = found?.content else { return nil }
    return text
  }
}

extension ConfigurationLayer {
  /// The options of the command line.
  ///
  /// - Parameter values: The options that were given, by key: `["listen.address": "…"]`.
  package static func flags(_ values: [String: String]) -> ConfigurationLayer {
    let provided = values.map { key, text in
      (AbsoluteConfigKey(ConfigKey(key)), ConfigValue(.string(text), isSecret: false))
    }
    return ConfigurationLayer(
      name: "flags",
      provider: InMemoryProvider(
        name: "flags", values: Dictionary(provided, uniquingKeysWith: { first, _ in first })),
      claimed: [String](values.keys), ownName: { $0.flag }, claimedName: { $0.key },
      keyOf: { AbsoluteConfigKey(ConfigKey($0.key)) })
  }

  /// Variables of the process.
  ///
  /// - Parameter prefixes: The prefixes of the program's variables. A variable with such a prefix
  ///   that no setting has causes a warning, unless Kubernetes made it for a Service. All other
  ///   variables are ignored.
  package static func environment(
    _ values: [String: String], claiming prefixes: [String]
  ) -> ConfigurationLayer {
    ConfigurationLayer(
      name: "environment",
      provider: EnvironmentVariablesProvider(environmentVariables: values),
      claimed: values.filter { name, value in
        prefixes.contains { name.hasPrefix($0) } && !ServiceLink.isOne(name, value)
      }.map(\.key), isShared: true,
      ownName: { $0.environment }, keyOf: { AbsoluteConfigKey([$0.environment]) })
  }
}
