extension SQLType {
  /// Encodes a value in PostgreSQL's binary format.
  package func binary(_ value: SQLValue) throws(PostgresError) -> [UInt8] {
    switch kind {
    case .bool: return [value == .integer(0) ? 0 : 1]
    case .text, .unknown: return Array((try text(of: value) ?? "").utf8)
    case .integer:
      // Throws if the value is out of range.
      _ = try text(of: value)
      return Self.bytes(value.integer ?? 0, size)
    case .registered: return Self.bytes(value.integer ?? 0, 4)
    case .time where self == .date:
      return Self.bytes(Int64(Timestamp.number(ofDay: value.integer ?? 0)), 4)
    case .time: return Self.bytes(value.integer ?? 0, 8)
    case .interval, .span:
      let parts = Interval(value) ?? Interval(0)
      return Self.bytes(parts.time, 8) + Self.bytes(parts.days, 4) + Self.bytes(parts.months, 4)
    case .float where self == .numeric:
      guard let number = Decimal(try text(of: value) ?? "") else {
        throw PostgresError.tooManyDigits
      }
      return number.groups.flatMap { Self.bytes(Int64($0), 2) }
    case .float:
      let number = value.real ?? .nan
      return size == 4
        ? Self.bytes(Int64(Float(number).bitPattern), 4)
        : Self.bytes(Int64(bitPattern: number.bitPattern), 8)
    case .array:
      guard let element, let values = value.text.flatMap(JSONList.values) else { return [] }
      // The header: dimensions, a flag for nulls, element type; then length and lower bound.
      var bytes =
        Self.bytes(values.isEmpty ? 0 : 1, 4) + Self.bytes(values.contains(.null) ? 1 : 0, 4)
      bytes += Self.bytes(Int64(element.id), 4)
      if !values.isEmpty {
        bytes += Self.bytes(Int64(values.count), 4) + Self.bytes(isVector ? 0 : 1, 4)
      }
      for value in values {
        if value == .null {
          bytes += Self.bytes(-1, 4)
        } else {
          let one = try element.binary(value)
          bytes += Self.bytes(Int64(one.count), 4) + one
        }
      }
      return bytes
    }
  }

  /// Reads a parameter of a `Bind` message. nil stands for null.
  package func value(_ bytes: [UInt8]?, as format: ValueFormat) throws(PostgresError) -> SQLValue {
    guard let bytes else { return .null }
    return try format == .binary ? value(binary: bytes) : value(of: Self.string(bytes))
  }

  private static func string(_ bytes: [UInt8]) throws(PostgresError) -> String {
    guard let text = String(validating: bytes, as: UTF8.self), !bytes.contains(0) else {
      throw .invalidEncoding
    }
    return text
  }

  private func value(binary bytes: [UInt8]) throws(PostgresError) -> SQLValue {
    let number = { bytes.reduce(0 as UInt64) { $0 << 8 | UInt64($1) } }
    switch kind {
    case .text, .unknown: return .text(try Self.string(bytes))
    case .bool where bytes.count == 1: return .integer(bytes[0] == 0 ? 0 : 1)
    case .time where self == .date && bytes.count == size:
      guard let moment = Timestamp.moment(ofDay: Int32(truncatingIfNeeded: number())) else {
        throw PostgresError(.numericValueOutOfRange, "date out of range")
      }
      return .integer(moment)
    case .integer where bytes.count == size, .registered where bytes.count == size,
      .time where bytes.count == size:
      let unused = 64 - 8 * bytes.count
      let isSigned = self != .oid && self != .xid && kind != .registered
      let shifted = number() << UInt64(unused)
      return .integer(
        isSigned
          ? Int64(bitPattern: shifted) >> unused : Int64(bitPattern: shifted >> UInt64(unused)))
    case .float where bytes.count == size:
      return .real(
        size == 4
          ? Double(Float(bitPattern: UInt32(truncatingIfNeeded: number())))
          : Double(bitPattern: number()))
    case .float where self == .numeric: return try numeric(bytes)
    case .interval where bytes.count == size: return .integer(try span(bytes).length())
    case .span where bytes.count == size: return try span(bytes).value
    case .array: return try list(bytes)
    default: throw malformed
    }
  }

  private func span(_ bytes: [UInt8]) throws(PostgresError) -> Interval {
    var reader = MessageReader(bytes[...])
    let time = Int64(bitPattern: try reader.integer())
    let days = Int64(Int32(bitPattern: try reader.integer()))
    return try Interval(
      months: Int64(Int32(bitPattern: try reader.integer())), days: days, time: time)
  }

  /// Decodes the format of `Decimal.groups`.
  private func numeric(_ bytes: [UInt8]) throws(PostgresError) -> SQLValue {
    guard bytes.count >= 8, bytes.count % 2 == 0 else { throw malformed }
    let parts = stride(from: 0, to: bytes.count, by: 2).map { place in
      Int(Int16(bitPattern: UInt16(bytes[place]) << 8 | UInt16(bytes[place + 1])))
    }
    let groups = parts[4...]
    guard parts[0] == groups.count, groups.allSatisfy((0..<10_000).contains) else {
      throw malformed
    }
    guard parts[2] == 0 || parts[2] == 0x4000 else {
      throw PostgresError.notOffered("NaN and infinity are not offered as numeric here")
    }
    if groups.isEmpty { return .integer(0) }
    let digits = groups.map { Timestamp.pad(Int64($0), 4) }.joined()
    let exponent = 4 * (parts[1] - groups.count + 1)
    return try value(of: "\(parts[2] == 0 ? "" : "-")\(digits)e\(exponent)")
  }

  /// Decodes an array.
  private func list(_ bytes: [UInt8]) throws(PostgresError) -> SQLValue {
    guard let element else { throw malformed }
    var reader = MessageReader(bytes[...])
    do throws(PostgresError) {
      let dimensions: UInt32 = try reader.integer()
      let hasNulls: UInt32 = try reader.integer()
      let type: UInt32 = try reader.integer()
      guard dimensions <= 6, hasNulls <= 1 else { throw malformed }
      // Arrays as elements could nest without limit.
      guard type == element.id else {
        throw PostgresError(
          .datatypeMismatch,
          "binary data has array element type \(type) instead of expected \(element.id)")
      }
      guard dimensions <= 1 else {
        throw PostgresError.notOffered("only arrays of one dimension are offered here")
      }
      var values: [SQLValue] = []
      if dimensions == 1 {
        let count: UInt32 = try reader.integer()
        _ = try reader.integer(UInt32.self)
        for _ in 0..<count {
          values.append(try element.value(reader.value().map { Array($0) }, as: .binary))
        }
      }
      try reader.end()
      return .text(JSONList.text(of: values))
    } catch {
      // The reader's errors are fatal, but a bad parameter must not end the session.
      throw error.isFatal ? malformed : error
    }
  }

  private var malformed: PostgresError {
    PostgresError(.invalidBinaryRepresentation, "incorrect binary data format of type \(title)")
  }

  func invalid(_ text: String) -> PostgresError {
    PostgresError(
      .invalidTextRepresentation, "invalid input syntax for type \(title): \"\(text)\"")
  }

  /// The lowest `count` bytes of a number, big-endian.
  private static func bytes(_ number: Int64, _ count: Int16) -> [UInt8] {
    (1...Int(count)).map { UInt8(truncatingIfNeeded: number >> (8 * (Int64(count) - Int64($0)))) }
  }
}

/// The encoding of a value in messages.
package enum ValueFormat: UInt16, Hashable, Sendable {
  case text = 0
  case binary = 1
}

extension [ValueFormat] {
  package func format(at index: Int) -> ValueFormat {
    isEmpty ? .text : count == 1 ? self[0] : index < count ? self[index] : .text
  }
}
