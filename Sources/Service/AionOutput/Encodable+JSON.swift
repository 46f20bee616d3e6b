import AionText

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

extension Encodable {
  /// The value as our programs print and save it: JSON with sorted keys, and with the escapes of
  /// `JSONEscaping.forTerminals`. It has no line end.
  ///
  /// - Throws: `EncodingError` for a number that is not finite.
  package func jsonText(isIndented: Bool = false) throws -> String {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    if isIndented { encoder.outputFormatting.insert(.prettyPrinted) }
    // The encoder escapes only what JSON forbids. So its line feeds stand between values, and all
    // other hidden characters inside texts.
    let lines = try encoder.encode(self).split(
      separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    return lines.map { String(decoding: $0, as: UTF8.self).withoutControls }.joined(separator: "\n")
  }
}
