#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// A key, or one part of a key: a string, an integer, a `UUID`, or a type of your own.
///
///     let snapshots = Keyspace<Snapshot>("snapshot/").within(namespace, table)
///     try await plane.put(snapshot, at: 42, in: snapshots)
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
  public var keyText: String { uuidString }

  public init?(keyText: String) { self.init(uuidString: keyText) }
}

extension Int: KeyPart {}
extension Int32: KeyPart {}
extension Int64: KeyPart {}
extension UInt32: KeyPart {}
extension UInt64: KeyPart {}

/// One more than the highest number with as many digits as `UInt64.max`.
private let digitsEnd: Int128 = 100_000_000_000_000_000_000

extension KeyPart where Self: FixedWidthInteger {
  /// Twenty digits, so that the order of the texts is the order of the numbers. A negative number
  /// is written as a minus sign, followed by the number plus 10²⁰. So -2 is
  /// `-99999999999999999998`, which sorts before -1, `-99999999999999999999`.
  public var keyText: String {
    let number = Int128(self)
    return number < 0 ? "-\(digitsEnd + number)" : String(String(digitsEnd + number).dropFirst())
  }

  public init?(keyText: String) {
    guard keyText.utf8.count <= 21, let written = Int128(keyText),
      let number = Self(exactly: written < 0 ? -written - digitsEnd : written),
      number.keyText == keyText
    else { return nil }
    self = number
  }
}

// MARK: - Keys of several parts

// Each part but the last is followed by ",/". Within a part, each byte up to the comma (0x2C) is
// written as a comma and two hexadecimal digits. So ",/" sorts before anything that can continue a
// part, and keys sort as their parts do: "sales,/" comes before "sales-eu,/". With a plain slash,
// "sales-eu/" would come before "sales/". Other languages read and write these keys, so the form
// never changes.
extension String {
  static let partEnd = ",/"
  private static let escape = UInt8(ascii: ",")

  /// The key of these parts. Keys of parts sort by the first part, then by the second, and so on.
  ///
  ///     try edit.put(grant, at: String(keyParts: user, table), in: grants)
  public init(keyParts first: any KeyPart, _ others: any KeyPart...) {
    self = ([first] + others).map(Self.escaped).joined(separator: Self.partEnd)
  }

  /// The parts of a listed key; nil unless it has exactly such parts.
  ///
  ///     if let (table, number) = entry.key.keyParts(String.self, Int.self) { … }
  public func keyParts<each Part: KeyPart>(
    _ types: repeat (each Part).Type
  ) -> (repeat each Part)? {
    guard var rest = partTexts?[...] else { return nil }
    func take<One: KeyPart>(_: One.Type) throws -> One {
      guard let part = rest.popFirst().flatMap(One.init(keyText:)) else { throw OtherParts() }
      return part
    }
    do {
      let parts = (repeat try take(each types))
      guard rest.isEmpty else { return nil }
      return parts
    } catch {
      return nil
    }
  }

  static func escaped(_ part: any KeyPart) -> String {
    let bytes = part.keyText.utf8.flatMap { byte -> [UInt8] in
      guard byte <= escape else { return [byte] }
      return [escape] + String(0x100 + Int(byte), radix: 16, uppercase: true).utf8.dropFirst()
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Nil if it has a wrong escape.
  private var partTexts: [String]? {
    var parts: [[UInt8]] = [[]]
    var rest = Array(utf8)[...]
    while var byte = rest.popFirst() {
      if byte == Self.escape, rest.first == UInt8(ascii: "/") {
        rest.removeFirst()
        parts.append([])
        continue
      } else if byte == Self.escape {
        let digits = String(decoding: rest.prefix(2), as: UTF8.self)
        guard rest.count >= 2, let written = UInt8(digits, radix: 16) else { return nil }
        rest.removeFirst(2)
        byte = written
      }
      parts[parts.count - 1].append(byte)
    }
    return parts.map { String(decoding: $0, as: UTF8.self) }
  }
}

private struct OtherParts: Error {}
