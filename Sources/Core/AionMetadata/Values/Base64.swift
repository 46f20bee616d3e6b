#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// RFC 4648, section 4.
package enum Base64 {
  package static func encode(_ bytes: [UInt8]) -> String { Data(bytes).base64EncodedString() }

  /// - Returns: nil for text that `encode` would not produce. Foundation alone would read `====`
  ///   as a zero byte.
  package static func decode(_ text: some StringProtocol) -> [UInt8]? {
    guard let bytes = Data(base64Encoded: String(text)), bytes.base64EncodedString() == text else {
      return nil
    }
    return Array(bytes)
  }
}
