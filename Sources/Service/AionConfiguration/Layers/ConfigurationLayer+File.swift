import AionText
import Configuration
import SystemPackage

extension ConfigurationLayer {
  /// A file in JSON, which may have comments and trailing commas (JSON5).
  ///
  /// `distributed.sharding.enabled` may be written as nested objects, or as one name with dots. A
  /// list of texts or numbers is read as its elements, separated by commas. Names that no setting
  /// has are refused as misspelled.
  ///
  /// - Throws: `ConfigurationFileFault` when it cannot be read, with the line where it is not JSON
  ///   or has a key twice.
  package static func file(
    _ path: String
  ) async throws(ConfigurationFileFault) -> ConfigurationLayer {
    let file: ConfigurationFile
    do { file = try ConfigurationFile(path: path) } catch {
      throw ConfigurationFileFault(path: path, error)
    }
    // Which values are secret is known only later, so a description of the layer shows none.
    let values = file.values.map { key, text in
      (AbsoluteConfigKey(ConfigKey(key)), ConfigValue(.string(text), isSecret: true))
    }
    return ConfigurationLayer(
      name: "file \(path)",
      provider: InMemoryProvider(
        name: path, values: Dictionary(values, uniquingKeysWith: { first, _ in first })),
      claimed: [String](file.values.keys), ownName: { $0.key },
      keyOf: { AbsoluteConfigKey(ConfigKey($0.key)) })
  }
}

/// Why a configuration file cannot be used.
package struct ConfigurationFileFault: Error, Hashable, Sendable, CustomStringConvertible {
  package let path: String
  package let reason: String

  init(path: String, _ error: any Error) {
    self.path = path
    reason =
      switch error {
      case let error as DecodingError: error.place
      case let error as Errno:
        error.description.prefix(1).lowercased() + error.description.dropFirst()
      default: "\(error)"
      }
  }

  package var description: String { "the configuration in \(path) cannot be read: \(reason)" }
}

extension DecodingError {
  fileprivate var place: String {
    guard case .dataCorrupted(let context) = self else { return "\(self)" }
    return context.debugDescription + (context.underlyingError.map { " \($0)" } ?? "")
  }
}
