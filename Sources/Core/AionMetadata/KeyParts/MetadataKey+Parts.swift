package import AionCatalog
import AionModel
import AionText

extension MetadataKey {
  /// A key of several parts for people: `link/17 › R&D` for `link/00000000000000000017,/R,26D`. Nil
  /// for any other key.
  package var readableParts: String? {
    guard let text = String(validating: bytes, as: UTF8.self), text.contains(String.partEnd),
      let parts = text.partTexts
    else { return nil }
    return parts.map(Self.readable).joined(separator: " › ")
  }

  /// The first part begins with the prefix of its keyspace, so only its end can be a number.
  private static func readable(_ part: String) -> String {
    for length in [21, 20] {
      let (start, end) = (String(part.dropLast(length)), String(part.suffix(length)))
      let number = Int64(keyText: end)?.description ?? UInt64(keyText: end)?.description
      if let number, start.last?.isNumber != true { return start.shown + number }
    }
    return part.shown
  }
}
