import AionText

extension ShardingConfiguration {
  /// The current value, as it is written in a file.
  public func value(of key: ShardingKey) -> String {
    ShardingSetting.all.first { $0.key == key.rawValue }?.written(self) ?? ""
  }

  /// A line for each key, with its current value and the origin, for people.
  public var rendered: String {
    let rows = ShardingSetting.shown.map { setting in
      (left: "\(setting.name.key) = \"\(setting.written(self))\"", origin: origin(of: setting))
    }
    let width = rows.map(\.left.count).filter { $0 <= 72 }.max() ?? 0
    return rows.map { row in
      let padding = String(repeating: " ", count: max(0, width - row.left.count))
      return "\(row.left)\(padding)  # \(row.origin)\n"
    }.joined()
  }
}
