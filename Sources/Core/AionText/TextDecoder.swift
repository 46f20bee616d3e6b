/// Converts a file's bytes to UTF-8 as they arrive. A file that begins with the byte-order mark of
/// UTF-16 is converted from that; all other bytes pass unchanged.
struct TextDecoder: Sendable {
  private enum Encoding { case unknown, utf8, utf16(isBigEndian: Bool) }

  private var encoding = Encoding.unknown
  /// The first bytes of an incomplete byte-order mark or code point.
  private var kept: [UInt8] = []

  mutating func decode(_ bytes: ArraySlice<UInt8>, into text: inout [UInt8]) {
    if case .utf8 = encoding {
      text += bytes
      return
    }
    kept += bytes
    if case .unknown = encoding {
      guard kept.count >= 2 else { return }
      encoding = Self.encoding(of: kept)
    }
    if case .utf16(let isBigEndian) = encoding {
      kept.removeFirst(Self.decodeUTF16(kept, isBigEndian, into: &text))
    } else {
      text += kept
      kept = []
    }
  }

  mutating func finish(into text: inout [UInt8]) {
    if case .utf16 = encoding {
      if !kept.isEmpty { text.append(notUTF8) }
    } else {
      text += kept
    }
    kept = []
  }

  private static func encoding(of bytes: [UInt8]) -> Encoding {
    switch (bytes[0], bytes[1]) {
    case (0xFE, 0xFF): .utf16(isBigEndian: true)
    case (0xFF, 0xFE): .utf16(isBigEndian: false)
    default: .utf8
    }
  }

  /// - Returns: The number of decoded bytes, without those of an incomplete code point.
  private static func decodeUTF16(
    _ bytes: [UInt8], _ isBigEndian: Bool, into text: inout [UInt8]
  ) -> Int {
    func unit(at place: Int) -> UInt16 {
      let (first, second) = (UInt16(bytes[place]), UInt16(bytes[place + 1]))
      return isBigEndian ? first << 8 | second : second << 8 | first
    }
    var place = 0
    while place + 1 < bytes.count {
      var units = [unit(at: place)]
      if UTF16.isLeadSurrogate(units[0]) {
        guard place + 3 < bytes.count else { break }
        let next = unit(at: place + 2)
        if UTF16.isTrailSurrogate(next) { units.append(next) }
      }
      if units.count == 1, UTF16.isSurrogate(units[0]) {
        text.append(notUTF8)
      } else {
        text += String(decoding: units, as: UTF16.self).utf8
      }
      place += 2 * units.count
    }
    return place
  }
}

/// A byte that is invalid in UTF-8. It replaces half a surrogate pair, so that its line is refused.
private let notUTF8: UInt8 = 0xFF
