package import AionPlacement

/// The reasons why settings are refused: all of them, so that they can be corrected together.
package struct SettingsRefusal: Error, Hashable, Sendable, CustomStringConvertible {
  /// A sentence for each setting that must be given and is not.
  package let missing: [String]
  /// Wrong values and unknown names.
  package let problems: [ConfigurationRefusal.Problem]

  package var description: String {
    (missing + problems.map(\.description)).joined(separator: "\n")
  }
}
