/// Reads values one after the other (ITU-T X.690, DER).
struct DERReader {
  enum Tag: UInt8 {
    case boolean = 0x01
    case integer = 0x02
    case bitString = 0x03
    case octetString = 0x04
    case objectIdentifier = 0x06
    case sequence = 0x30
    // Fields of a certificate and its extensions (RFC 5280, 4.1 and 4.2.1.1).
    case keyIdentifier = 0x80
    case issuerUniqueID = 0x81
    case subjectUniqueID = 0x82
    case version = 0xa0
    case extensions = 0xa3
  }

  private var rest: ArraySlice<UInt8>

  init(_ bytes: ArraySlice<UInt8>) { rest = bytes }

  /// The contents of the next value; nil when there is none, or another one, which stays the next.
  mutating func next(_ tag: Tag) -> ArraySlice<UInt8>? {
    guard rest.first == tag.rawValue else { return nil }
    rest.removeFirst()
    guard var length = rest.popFirst().map({ Int($0) }) else { return nil }
    if length >= 0x80 {
      let count = length - 0x80
      guard 1...3 ~= count, rest.count >= count else { return nil }
      length = rest.prefix(count).reduce(0) { $0 << 8 | Int($1) }
      rest = rest.dropFirst(count)
    }
    guard rest.count >= length else { return nil }
    defer { rest = rest.dropFirst(length) }
    return rest.prefix(length)
  }

  /// A reader of the contents of the next value.
  mutating func open(_ tag: Tag) -> DERReader? { next(tag).map { DERReader($0) } }

  mutating func sequence() -> DERReader? { open(.sequence) }
}
