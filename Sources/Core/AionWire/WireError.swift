/// Why a message cannot be decoded, and where in its bytes.
///
/// `offset` counts bytes from the start of the outermost buffer the reader was given.
public struct WireError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The error in the bytes.
  public enum Reason: Hashable, Sendable {
    /// The buffer ends inside a field.
    case truncated
    /// A varint of more than ten bytes, or with a value of more than 64 bits.
    case malformedVarint
    /// Field number 0 or above 2^29 - 1.
    case invalidFieldNumber
    /// Wire type 3, 4, 6 or 7.
    case invalidWireType(UInt8)
    /// The field is known, but was written with another wire type.
    case unexpectedWireType(field: UInt32)
    /// A length that reaches past the end of the enclosing message.
    case lengthOutOfBounds
    case invalidUTF8
    /// A value outside the range that the field allows.
    case valueOutOfRange(field: UInt32)
    /// A required field is missing.
    case missingField(UInt32)
    /// Messages are nested deeper than `WireReader.maximumDepth`.
    case nestingTooDeep
  }

  /// The error in the bytes.
  public var reason: Reason
  /// Bytes from the start of the reader's outermost buffer.
  public var offset: Int

  public init(_ reason: Reason, at offset: Int) {
    self.reason = reason
    self.offset = offset
  }

  public var description: String { "\(message) at byte \(offset)" }

  private var message: String {
    switch reason {
    case .truncated: "message ends inside a field"
    case .malformedVarint: "malformed varint"
    case .invalidFieldNumber: "invalid field number"
    case .invalidWireType(let raw): "invalid wire type \(raw)"
    case .unexpectedWireType(let field): "unexpected wire type for field \(field)"
    case .lengthOutOfBounds: "length reaches past the end of the message"
    case .invalidUTF8: "text is not valid UTF-8"
    case .valueOutOfRange(let field): "value of field \(field) is out of range"
    case .missingField(let field): "required field \(field) is missing"
    case .nestingTooDeep: "messages are nested too deeply"
    }
  }
}
