import AionModel

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// Makes one type of key part from its text, without a `String` in between if the type is built in.
struct PartReader<Part: KeyPart>: Sendable {
  /// Nil unless these bytes are the `keyText` of a value.
  let read: @Sendable (TextBytes) -> Part?

  static func make() -> Self {
    let builtIn: Any? =
      switch Part.self {
      case is String.Type: PartReader<String> { String(validatingKey: $0) }
      case is Int.Type: PartReader<Int>.integer
      case is Int64.Type: PartReader<Int64>.integer
      case is UInt64.Type: PartReader<UInt64>.integer
      case is UUID.Type: PartReader<UUID> { UUIDText.id(in: $0) }
      case is Date.Type: PartReader<Date> { DateText($0)?.date }
      case is Data.Type:
        PartReader<Data> { HexDigits.lowercase.bytes(of: ArraySlice($0)).map { Data($0) } }
      default: nil
      }
    return builtIn as? Self ?? throughString
  }

  /// The type may accept other texts than its own, so the value is written again to compare.
  private static var throughString: Self {
    Self { bytes in
      guard let part = String(validatingKey: bytes).flatMap(Part.init(keyText:)) else { return nil }
      var text = part.keyText
      return text.withUTF8 { $0.elementsEqual(bytes) } ? part : nil
    }
  }

  /// The next part of a key; nil if it is missing, or not in its stored form.
  @inline(__always)
  func next(of parts: inout PartScanner) -> Part? {
    guard let text = parts.next(), parts.isInStoredForm else { return nil }
    guard let unescaped = text.unescaped else { return read(text.raw) }
    return unescaped.withUnsafeBufferPointer(read)
  }
}

extension PartReader where Part: FixedWidthInteger {
  @inline(__always)
  fileprivate static var integer: Self {
    Self { IntegerText($0).flatMap { Part(exactly: $0.number) } }
  }
}

extension String {
  /// Nil unless the bytes are UTF-8.
  init?(validatingKey bytes: TextBytes) {
    // To validate takes three times as long, and ASCII needs none.
    guard bytes.reduce(0, |) < 0x80 else {
      self.init(validating: bytes, as: UTF8.self)
      return
    }
    self.init(decoding: bytes, as: UTF8.self)
  }
}
