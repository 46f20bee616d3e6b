/// The names of a setting in each place that it can come from.
package struct SettingName: Hashable, Sendable {
  /// In a file: `listen.address`, where each dot is one object deeper.
  package let key: String
  /// Capital letters, digits and underscores: `AIOND_LISTEN_ADDRESS`.
  package let environment: String
  /// On the command line: `--listen-address`.
  package let flag: String

  /// - Parameter flag: nil: made of the key, `--listen-address`.
  package init(key: String, environment: String, flag: String? = nil) {
    self.key = key
    self.environment = environment
    let words = key.map { $0 == "." || $0 == "_" ? "-" : $0 }
    self.flag = flag ?? "--" + String(words)
  }
}
