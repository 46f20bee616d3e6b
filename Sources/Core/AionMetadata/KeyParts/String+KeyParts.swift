import AionModel

// Each part but the last is followed by ",/". Within a part, each byte up to the comma (0x2C) is
// written as a comma and two hexadecimal digits. So ",/" sorts before anything that can continue a
// part, and keys sort as their parts do: "sales,/" comes before "sales-eu,/". With a plain slash,
// "sales-eu/" would come before "sales/". Other languages read and write these keys, so the form
// never changes.
extension String {
  static let partEnd = ",/"

  /// The key of these parts. Keys of parts sort by the first part, then by the second, and so on.
  ///
  ///     try edit.put(grant, at: String(keyParts: user, table), in: grants)
  public init(keyParts first: any KeyPart, _ others: any KeyPart...) {
    let key = [UInt8](prefix: "", parts: [first.keyText] + others.map(\.keyText))
    self.init(decoding: key, as: UTF8.self)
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

  /// Nil if it has a wrong escape.
  var partTexts: [String]? {
    var key = self
    return key.withUTF8 { bytes in
      var parts = PartScanner(bytes)
      var texts: [String] = []
      while !parts.isAtEnd {
        guard let text = parts.next() else { return nil }
        texts.append(String(decoding: text.unescaped ?? Array(text.raw), as: UTF8.self))
      }
      return texts
    }
  }
}

private struct OtherParts: Error {}

/// It begins an escape or the end of a part, and is the highest byte that is escaped.
private var comma: UInt8 { UInt8(ascii: ",") }
private var slash: UInt8 { UInt8(ascii: "/") }

extension [UInt8] {
  /// The stored key of one part, which is not escaped.
  init(prefix: String, whole text: String) {
    self = KeyWriter.key(after: prefix, ofAtMost: text.utf8.count) { $0.append(text) }
  }

  /// The stored key of the parts with these texts.
  init(prefix: String, parts texts: [String]) {
    let room = texts.reduce(0) { $0 + KeyWriter.room(forPartOf: $1.utf8.count) }
    self = KeyWriter.key(after: prefix, ofAtMost: room) { writer in
      for place in texts.indices {
        if place > 0 { writer.endPart() }
        writer.append(escaping: texts[place])
      }
    }
  }
}

/// Writes a key on the stack, so that its array is allocated once, with the exact length.
struct KeyWriter {
  private let buffer: UnsafeMutableBufferPointer<UInt8>
  private var length = 0

  /// With its escapes and its end.
  static func room(forPartOf length: Int) -> Int { 3 * length + 2 }

  @inline(__always)
  static func key(after prefix: String, ofAtMost room: Int, _ fill: (inout Self) -> Void) -> [UInt8]
  {
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: prefix.utf8.count + room) { buffer in
      var writer = Self(buffer: buffer)
      writer.append(prefix)
      fill(&writer)
      return [UInt8](UnsafeBufferPointer(rebasing: buffer[..<writer.length]))
    }
  }

  /// The memory of the next bytes, which the caller must fill.
  @inline(__always)
  mutating func next(_ count: Int) -> UnsafeMutableBufferPointer<UInt8> {
    precondition(length + count <= buffer.count, "a part of a key has changed its text")
    length += count
    return UnsafeMutableBufferPointer(rebasing: buffer[length - count..<length])
  }

  mutating func append(_ text: String) {
    var text = text
    text.withUTF8 { _ = next($0.count).initialize(fromContentsOf: $0) }
  }

  mutating func append(escaping text: String) {
    for byte in text.utf8 {
      guard byte <= comma else {
        next(1)[0] = byte
        continue
      }
      let escape = next(3)
      escape[0] = comma
      (escape[1], escape[2]) = HexDigits.uppercase.digits(of: byte)
    }
  }

  mutating func endPart() {
    let end = next(2)
    end[0] = comma
    end[1] = slash
  }
}

/// Goes once through a key of several parts. It borrows the key's bytes.
struct PartScanner {
  private let key: TextBytes
  private var place = 0
  private(set) var isAtEnd = false
  /// Whether the parts so far are escaped exactly as this library does it.
  private(set) var isInStoredForm = true

  init(_ key: TextBytes) { self.key = key }

  /// Nil at the end, and for a wrong escape. `unescaped` is nil for a part without an escape.
  mutating func next() -> (raw: TextBytes, unescaped: [UInt8]?)? {
    guard !isAtEnd else { return nil }
    let start = place
    var unescaped: [UInt8]?
    while true {
      let plain = key[place..<endOfPlainBytes]
      unescaped?.append(contentsOf: plain)
      place = plain.endIndex
      let raw = TextBytes(rebasing: key[start..<place])
      isAtEnd = place == key.count
      if isAtEnd { return (raw, unescaped) }
      if key[place] == comma, place + 1 < key.count, key[place + 1] == slash {
        place += 2
        return (raw, unescaped)
      }
      guard let byte = takeLowByte() else { return nil }
      if unescaped == nil {
        unescaped = []
        unescaped?.reserveCapacity(key.count - start)
        unescaped?.append(contentsOf: raw)
      }
      unescaped?.append(byte)
    }
  }

  /// The next place whose byte is a comma or lower; the end if there is none.
  @inline(__always)
  private var endOfPlainBytes: Int {
    var end = place
    while end + 8 <= key.count {
      // Only a byte that is too low gets its top bit from this subtraction.
      let word = key.word(at: end)
      let low = (word &- 0x0101_0101_0101_0101 &* UInt64(comma + 1)) & ~word & 0x8080_8080_8080_8080
      guard low == 0 else { return end + low.trailingZeroBitCount / 8 }
      end += 8
    }
    while end < key.count, key[end] > comma { end += 1 }
    return end
  }

  /// Takes an escape, or a byte that should have had one.
  private mutating func takeLowByte() -> UInt8? {
    guard key[place] == comma else {
      isInStoredForm = false
      place += 1
      return key[place - 1]
    }
    guard place + 2 < key.count else { return nil }
    let digits = key[place + 1...place + 2]
    let byte = HexDigits.uppercase.byte(key[place + 1], key[place + 2])
    place += 3
    if let byte, byte <= comma { return byte }
    isInStoredForm = false
    return [UInt8](hexadecimal: digits)?.first
  }
}
