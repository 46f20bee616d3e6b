package import AionPlacement
import AionText

/// The reasons why settings are refused: all of them, so that they can be corrected together.
package struct SettingsRefusal: Error, Hashable, Sendable, CustomStringConvertible {
  /// The most unknown names in `problems`. A file that is meant for another program has thousands.
  static let listedNames = 20

  /// A sentence for each setting that must be given and is not.
  package let missing: [String]
  /// Wrong values and unknown names.
  package let problems: [ConfigurationRefusal.Problem]
  /// The number of further unknown names.
  package let unlistedNames: Int

  package var description: String {
    let rest = unlistedNames > 0 ? ["further names that are no settings: \(unlistedNames)"] : []
    return (missing + problems.map(\.description.withoutControls) + rest).joined(separator: "\n")
  }
}
