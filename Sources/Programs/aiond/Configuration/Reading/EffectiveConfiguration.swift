package import AionPlacement
package import AionText

/// A setting with its value and origin.
package struct EffectiveSetting: Hashable, Sendable {
  package let summary: SettingSummary
  /// The value, as it is written in a file; `<redacted>` if it is secret.
  package let value: String
  package let origin: ConfigurationOrigin
  package let isSecret: Bool

  package var key: String { summary.name.key }
}

/// All settings, with their values and origins.
package struct EffectiveConfiguration: Hashable, Sendable, CustomStringConvertible {
  package let settings: [EffectiveSetting]
  /// A sentence for each name that looks like a setting but is none.
  package let warnings: [String]

  package func ordered(as names: [SettingName]) -> Self {
    Self(
      settings: names.compactMap { name in settings.first { $0.summary.name == name } },
      warnings: warnings)
  }

  /// A configuration file with these values. Comments have the help and origin of each. Secrets are
  /// commented out.
  package var description: String {
    let lines = settings.map { setting in
      let line = "\(JSONValue.text(setting.key)): \(JSONValue.text(setting.value)),"
      return (
        help: "\(setting.summary)", left: setting.isSecret ? "// " + line : line,
        origin: "\(setting.origin)"
      )
    }
    let width = lines.map(\.left.count).filter { $0 <= 72 }.max() ?? 0
    let rows = lines.map { line in
      let padding = String(repeating: " ", count: max(0, width - line.left.count))
      return "  // \(line.help)\n  \(line.left)\(padding)  // \(line.origin)\n"
    }
    return "{\n\(rows.joined())}\n"
  }
}
