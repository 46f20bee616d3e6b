import AionPlacement
import AionServer
import AionText

/// A setting of any type in the table of `aiond`.
struct SettingRow: Sendable {
  let summary: SettingSummary
  private(set) var synonyms: [SettingName] = []
  /// Whether its option takes no value.
  private(set) var isSwitch = false
  private(set) var read: @Sendable (inout ConfigurationReading, inout ServerConfiguration) -> Void =
    { _, _ in }

  /// A property of the server.
  ///
  /// - Parameter standard: Only if it is another default than that of the property.
  init<Value>(
    _ key: String, _ path: any WritableKeyPath<ServerConfiguration, Value> & Sendable,
    _ form: ValueForm<Value>, standard: Value? = nil, standardInWords: String? = nil,
    synonyms: [String] = [], help: String
  ) {
    let setting = Setting(
      DaemonSettings.name(key), form, standard: standard ?? DaemonSettings.server[keyPath: path],
      standardInWords: standardInWords, synonyms: synonyms.map(DaemonSettings.name), help: help)
    self.init(setting)
    read = { reading, server in server[keyPath: path] = reading.read(setting) }
  }

  /// One that `DaemonConfiguration` reads.
  init<Value>(_ setting: Setting<Value>) {
    summary = setting.summary
    synonyms = setting.synonyms
    isSwitch = Value.self == Bool.self
  }

  init(_ setting: ShardingSetting) { summary = setting.summary }
}

/// The settings under one heading of `--help`.
protocol SettingSection: Sendable {
  static var rows: [SettingRow] { get }
}
