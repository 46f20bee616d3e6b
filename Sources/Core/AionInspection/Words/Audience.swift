import AionCatalog
import AionMetadata
import AionModel
import AionText

/// Who reads a text. A pipe gets each key as it is stored, and each entry on one line.
package enum Audience: Sendable {
  case program
  /// At a terminal.
  case person

  static let commandsPerLine = 3
}

extension MetadataRecord {
  /// Such as `metadata "plan/gold": {"seats":5}`.
  func wordsWithValue(for reader: Audience) -> String {
    let parts = reader == .person ? key.readableParts : nil
    let place = key.database.isCluster ? "" : " of database \(key.database)"
    return "\(parts.map { "metadata \($0)\(place)" } ?? title): \(valueWords)"
  }

  var valueWords: String {
    // A value may have a megabyte, and a character that is cut takes up to three more bytes.
    let limit = ByteCount.kibibytes(1)
    let start = Array(entry.value.prefix(limit.bytes + 4))
    return start.isEmpty ? "(empty)" : start.escaped.cut(to: limit)
  }
}

extension Command {
  /// The parts of the key or prefix that it writes; nil unless that has parts.
  var readableParts: String? {
    guard case .writes(let write) = keys else { return nil }
    return switch write.span {
    case .key(let key), .prefix(let key): key.readableParts
    case .range: nil
    }
  }
}
