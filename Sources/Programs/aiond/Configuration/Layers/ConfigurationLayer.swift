import AionText

/// A source of values. The first layer that has a setting decides: flags before the environment,
/// and the environment before a file.
package struct ConfigurationLayer: Sendable {
  /// The layer's name for people: `flags`, `environment` or `file /etc/aiond.json`.
  package let name: String
  /// The names in this layer that look like the program's settings; sorted. One that no setting has
  /// is a mistake.
  let claimed: [String]
  /// Whether other programs may have such names there, too. A mistake is then only a warning.
  let isShared: Bool
  /// The name of a setting in this layer, for people.
  let ownName: @Sendable (SettingName) -> String
  /// The name of a setting as `claimed` and `values` would have it.
  let claimedName: @Sendable (SettingName) -> String
  /// All values are texts, so that only the setting's form decides what is allowed.
  private let values: [String: String]

  /// The text of a value; nil if this layer does not have the setting.
  func text(of name: SettingName) -> String? { values[claimedName(name)] }
}

extension ConfigurationLayer: CustomStringConvertible {
  /// It shows no value, because some are secret.
  package var description: String { name }
}

extension ConfigurationLayer {
  /// The options of the command line.
  ///
  /// - Parameter values: The options that were given, by key: `["listen.address": "…"]`.
  package static func flags(_ values: [String: String]) -> ConfigurationLayer {
    ConfigurationLayer(
      name: "flags", claimed: values.keys.sorted(), isShared: false, ownName: { $0.flag },
      claimedName: { $0.key }, values: values)
  }

  /// Variables of the process.
  ///
  /// - Parameter prefixes: The prefixes of the program's variables. A variable with such a prefix
  ///   that no setting has causes a warning, unless Kubernetes made it for a Service. All other
  ///   variables are ignored.
  package static func environment(
    _ values: [String: String], claiming prefixes: [String]
  ) -> ConfigurationLayer {
    let claimed = values.filter { name, value in
      prefixes.contains { name.hasPrefix($0) } && !ServiceLink.isOne(name, value)
    }
    return ConfigurationLayer(
      name: "environment", claimed: claimed.keys.sorted(), isShared: true,
      ownName: { $0.environment }, claimedName: { $0.environment }, values: values)
  }

  /// A file in JSON, which may have comments and trailing commas (JSON5).
  ///
  /// `distributed.sharding.enabled` may be written as nested objects, or as one name with dots. A
  /// list of texts or numbers is read as its elements, separated by commas. Names that no setting
  /// has are refused as misspelled.
  ///
  /// - Throws: `ConfigurationFileFault` when it cannot be read, with the line where it is not JSON
  ///   or has a key twice.
  package static func file(_ path: String) throws(ConfigurationFileFault) -> ConfigurationLayer {
    let values = try ConfigurationFile(path: path).values
    return ConfigurationLayer(
      name: "file \(path)", claimed: values.keys.sorted(), isShared: false, ownName: { $0.key },
      claimedName: { $0.key }, values: values)
  }
}
