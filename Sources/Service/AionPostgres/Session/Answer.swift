package import AionSQL

/// The result of a statement that reads no table.
package struct Answer: Hashable, Sendable {
  /// Empty if the statement returns no rows.
  package var columns: [ResultColumn] = []
  /// Values as text; nil for null.
  package var rows: [[String?]] = []
  package var tag: String
  /// Notices and changed settings.
  package var more: [BackendMessage] = []

  /// The messages of the result, without the row description.
  ///
  /// - Parameter formats: The result formats of the portal.
  func messages(_ formats: [ValueFormat] = []) throws(PostgresError) -> [BackendMessage] {
    var messages = more
    for row in rows {
      guard formats.contains(.binary) else {
        messages.append(.textRow(row))
        continue
      }
      var values: [[UInt8]?] = []
      for (place, text) in row.enumerated() {
        guard let text, formats.format(at: place) == .binary else {
          values.append(text.map { Array($0.utf8) })
          continue
        }
        values.append(
          try columns[place].type.binary(
            try columns[place].type.value(of: text)))
      }
      messages.append(.row(values))
    }
    return messages + [.commandComplete(tag)]
  }
}
