import AionModel

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// A key, or one part of a key: a string, an integer, a `UUID`, a `Date`, `Data`, or a type of your
/// own. A `RawRepresentable` type only has to name this protocol.
///
///     struct Inode: RawRepresentable, KeyPart { let rawValue: Int }
///     let links = Keyspace<Link>("link/").keyed(by: Inode.self, String.self)
///
/// As a whole key it is stored as its `keyText`. As a part it is also escaped, so it may have any
/// character.
public protocol KeyPart: Sendable {
  /// Keys sort as the bytes of this text do. It must never change, because it is stored.
  var keyText: String { get }

  /// Nil if no value has this text.
  init?(keyText: String)
}

extension String: KeyPart {
  /// The string itself.
  public var keyText: String { self }

  public init(keyText: String) { self = keyText }
}

extension UUID: KeyPart {
  /// Its `uuidString`.
  public var keyText: String { UUIDText.string(of: self) }

  public init?(keyText: String) { self.init(uuidString: keyText) }
}

extension Date: KeyPart {
  /// The seconds since 1970 as an integer's text, a dot, and nine digits for the nanoseconds.
  ///
  /// A `Date` has a precision of about 100 ns, so most nine-digit fractions are not the text of any
  /// `Date`. Two languages may also round one instant differently, so that a `get` misses the key.
  /// For keys that cross languages, use an `Int` of milliseconds since 1970.
  public var keyText: String { DateText(self).string }

  public init?(keyText: String) {
    let parts = keyText.split(separator: ".")
    guard parts.count == 2, let seconds = Int(keyText: String(parts[0])),
      let nanoseconds = UInt32(parts[1])
    else { return nil }
    self = DateText(seconds: seconds, nanoseconds: Int(nanoseconds)).date
  }
}

extension Data: KeyPart {
  /// Two lowercase hexadecimal digits for each byte.
  public var keyText: String { [UInt8](self).hexadecimal }

  public init?(keyText: String) {
    guard let bytes = [UInt8](hexadecimal: keyText.utf8) else { return nil }
    self.init(bytes)
  }
}

extension KeyPart where Self: RawRepresentable, RawValue: KeyPart {
  /// The text of the raw value, so that keys sort as the raw values do.
  public var keyText: String { rawValue.keyText }

  public init?(keyText: String) {
    guard let raw = RawValue(keyText: keyText) else { return nil }
    self.init(rawValue: raw)
  }
}

extension Int: KeyPart {}
extension Int8: KeyPart {}
extension Int16: KeyPart {}
extension Int32: KeyPart {}
extension Int64: KeyPart {}
extension UInt: KeyPart {}
extension UInt8: KeyPart {}
extension UInt16: KeyPart {}
extension UInt32: KeyPart {}
extension UInt64: KeyPart {}

extension KeyPart where Self: FixedWidthInteger {
  /// Twenty digits, so that the order of the texts is the order of the numbers. A negative number
  /// is written as a minus sign, followed by the number plus 10²⁰. So -2 is
  /// `-99999999999999999998`, which sorts before -1, `-99999999999999999999`.
  public var keyText: String { IntegerText(Int128(self)).string }

  public init?(keyText: String) {
    var text = keyText
    guard let number = text.withUTF8(IntegerText.init)?.number else { return nil }
    self.init(exactly: number)
  }
}
