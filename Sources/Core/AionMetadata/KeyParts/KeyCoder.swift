import AionModel

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// Reads and writes the stored texts of typed keys.
///
/// A key is one part or a tuple of parts, and the program's types are not known when this library
/// is compiled. Generic code would look up and copy them for each key, which takes longer than to
/// read its digits. So a coder notes once where a tuple has each part, and uses the parts in
/// place, such as in the array of a listing.
struct KeyCoder: Sendable {
  private var parts: [(kind: PartKind, offset: Int)] = []
  /// False for a key that is stored whole, without escapes.
  private let isEscaped: Bool

  init(whole type: any KeyPart.Type) {
    isEscaped = false
    parts = [(PartKind(type), 0)]
  }

  /// - Parameter types: The types of the tuple, or of the one part.
  init(parts types: any KeyPart.Type...) {
    isEscaped = true
    var layout = TupleLayout()
    parts = types.map { (PartKind($0), $0.add(to: &layout)) }
  }

  /// The stored key, with its prefix.
  func bytes(of key: UnsafeRawPointer, after prefix: String) -> [UInt8] {
    let room = parts.reduce(0) {
      $0 + KeyWriter.room(forPartOf: $1.kind.longestText(of: key + $1.offset))
    }
    return KeyWriter.key(after: prefix, ofAtMost: room) { writer in
      for place in parts.indices {
        if place > 0 { writer.endPart() }
        parts[place].kind.write(key + parts[place].offset, to: &writer, escaping: isEscaped)
      }
    }
  }

  /// - Parameter key: Memory for one key, which is not initialized.
  /// - Returns: False unless the text is a key in its stored form. The memory is then left as it
  ///   was.
  func read(_ text: TextBytes, into key: UnsafeMutableRawPointer) -> Bool {
    guard isEscaped else { return parts[0].kind.read(text, into: key) }
    var scanner = PartScanner(text)
    var done = 0
    for (kind, offset) in parts {
      guard let part = scanner.next(), scanner.isInStoredForm,
        part.unescaped?.withUnsafeBufferPointer({ kind.read($0, into: key + offset) })
          ?? kind.read(part.raw, into: key + offset)
      else { break }
      done += 1
    }
    if done == parts.count, scanner.isAtEnd { return true }
    for (kind, offset) in parts[..<done] { kind.type.destroy(at: key + offset) }
    return false
  }
}

/// The places of a tuple's elements. Each follows the one before it, at its own alignment (Swift's
/// ABI, "Type Layout").
struct TupleLayout {
  private var size = 0

  /// - Returns: The offset of the element.
  mutating func add<Element>(_: Element.Type) -> Int {
    let alignment = MemoryLayout<Element>.alignment
    let offset = (size + alignment - 1) / alignment * alignment
    size = offset + MemoryLayout<Element>.size
    return offset
  }
}

private struct PartKind {
  private enum Form { case string, int, int64, uint64, uuid, date, data, other }

  let type: any KeyPart.Type
  private let form: Form

  init(_ type: any KeyPart.Type) {
    self.type = type
    form =
      switch ObjectIdentifier(type) {
      case ObjectIdentifier(String.self): .string
      case ObjectIdentifier(Int.self): .int
      case ObjectIdentifier(Int64.self): .int64
      case ObjectIdentifier(UInt64.self): .uint64
      case ObjectIdentifier(UUID.self): .uuid
      case ObjectIdentifier(Date.self): .date
      case ObjectIdentifier(Data.self): .data
      default: .other
      }
  }

  func longestText(of part: UnsafeRawPointer) -> Int {
    switch form {
    case .int, .int64, .uint64, .uuid, .date: UUIDText.length
    case .string: part.load(as: String.self).utf8.count
    case .data: 2 * part.load(as: Data.self).count
    case .other: type.keyText(at: part).utf8.count
    }
  }

  func write(_ part: UnsafeRawPointer, to writer: inout KeyWriter, escaping: Bool) {
    func write(_ number: Int128) {
      let text = IntegerText(number)
      text.write(to: writer.next(text.length))
    }
    func write(_ text: String) {
      if escaping { writer.append(escaping: text) } else { writer.append(text) }
    }
    switch form {
    case .string: write(part.load(as: String.self))
    case .int: write(Int128(part.load(as: Int.self)))
    case .int64: write(Int128(part.load(as: Int64.self)))
    case .uint64: write(Int128(part.load(as: UInt64.self)))
    case .uuid: UUIDText.write(part.load(as: UUID.self), to: writer.next(UUIDText.length))
    case .date:
      let text = DateText(part.load(as: Date.self))
      text.write(to: writer.next(text.length))
    case .data, .other: write(type.keyText(at: part))
    }
  }

  /// - Returns: False unless these bytes are the `keyText` of a value.
  func read(_ text: TextBytes, into part: UnsafeMutableRawPointer) -> Bool {
    switch form {
    case .string: part.initialize(ifAny: String(validatingKey: text))
    case .int: part.initialize(ifAny: IntegerText(text).flatMap { Int(exactly: $0.number) })
    case .int64: part.initialize(ifAny: IntegerText(text).flatMap { Int64(exactly: $0.number) })
    case .uint64: part.initialize(ifAny: IntegerText(text).flatMap { UInt64(exactly: $0.number) })
    case .uuid: part.initialize(ifAny: UUIDText.id(in: text))
    case .date: part.initialize(ifAny: DateText(text)?.date)
    case .data: part.initialize(ifAny: HexDigits.lowercase.bytes(of: text).map { Data($0) })
    case .other: type.read(text, into: part)
    }
  }
}

extension KeyPart {
  fileprivate static func add(to layout: inout TupleLayout) -> Int { layout.add(Self.self) }

  fileprivate static func keyText(at part: UnsafeRawPointer) -> String {
    part.assumingMemoryBound(to: Self.self).pointee.keyText
  }

  fileprivate static func destroy(at part: UnsafeMutableRawPointer) {
    part.assumingMemoryBound(to: Self.self).deinitialize(count: 1)
  }

  /// The type may accept other texts than its own, so the value is written again to compare.
  fileprivate static func read(_ bytes: TextBytes, into part: UnsafeMutableRawPointer) -> Bool {
    guard let text = String(validatingKey: bytes), let value = Self(keyText: text) else {
      return false
    }
    var own = value.keyText
    return own.withUTF8 { $0.elementsEqual(bytes) } && part.initialize(ifAny: value)
  }
}

extension UnsafeMutableRawPointer {
  /// - Precondition: The memory is bound to that type, and not initialized.
  /// - Returns: Whether there is a value.
  @inline(__always)
  func initialize<Value>(ifAny value: consuming Value?) -> Bool {
    guard let value else { return false }
    assumingMemoryBound(to: Value.self).initialize(to: value)
    return true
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
