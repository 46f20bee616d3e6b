package import AionCatalog
package import AionModel
import AionText

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// How a typed value is stored. Other languages read these bytes, so the form never changes.
package enum StoredJSON {
  private static let encoder: JSONEncoder = {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    encoder.dateEncodingStrategy = .custom { try StoredDate(date: $0).encode(to: $1) }
    return encoder
  }()

  private static let decoder: JSONDecoder = {
    let decoder = JSONDecoder()
    decoder.dateDecodingStrategy = .custom { try StoredDate(from: $0).date }
    return decoder
  }()

  package static func encode<Value: Encodable>(
    _ value: Value, at key: MetadataKey
  ) throws(ClusterError) -> [UInt8] {
    if isInteger(Value.self) { return unsafeBitCast(value, to: Int.self).json }
    do { return try encoder.encode(value).withUnsafeBytes { [UInt8]($0) } } catch {
      throw Refusals.invalidValue("\(key.words) cannot store this \(Value.self): \(reason(error))")
    }
  }

  package static func decode<Value: Decodable>(
    _ bytes: [UInt8], at key: MetadataKey
  ) throws(ClusterError) -> Value {
    if isInteger(Value.self), let number = Int(json: bytes) {
      return unsafeBitCast(number, to: Value.self)
    }
    return try decode(Data(bytes), at: key)
  }

  static func decode<Value: Decodable>(
    _ bytes: TextBytes, at key: @autoclosure () -> MetadataKey
  ) throws(ClusterError) -> Value {
    try decode(Data(buffer: bytes), at: key())
  }

  @inline(__always)
  private static func decode<Value: Decodable>(
    _ json: Data, at key: @autoclosure () -> MetadataKey
  ) throws(ClusterError) -> Value {
    do { return try decoder.decode(Value.self, from: json) } catch {
      throw Refusals.invalidValue("\(key().words) is no \(Value.self): \(reason(error))")
    }
  }

  /// Whether its values have the form that `add` reads and writes, and the memory of an `Int`. A
  /// `JSONDecoder` would take a hundred times as long for them.
  @inline(__always)
  static func isInteger(_ type: Any.Type) -> Bool { type == Int.self || type == Int64.self }

  /// The stored fields for which the type does not ask; nil if it cannot decode the value.
  static func unknownFields<Value: Decodable>(
    in bytes: [UInt8], to type: Value.Type
  ) -> Set<FieldPath>? {
    try? decoder.decode(UnknownFields<Value>.self, from: Data(bytes)).paths { value in
      try? ParsedJSON(line: Array(encoder.encode(value))[...], deepest: 512)
    }
  }

  /// Whether a type that cannot decode the value may know one of these fields.
  static func mayKnow<Value: Decodable>(
    anyOf paths: Set<FieldPath>, in bytes: [UInt8], _ type: Value.Type
  ) -> Bool {
    let known = try? decoder.decode(KnownFields<Value>.self, from: Data(bytes))
    return paths.contains { known?.mayInclude($0) == true }
  }

  private static func reason(_ error: any Error) -> String {
    switch error {
    case DecodingError.keyNotFound(let key, let context):
      "\(place(context.codingPath + [key])) is missing; make a new field optional"
    case DecodingError.valueNotFound(_, let context): "\(place(context.codingPath)) is null"
    case DecodingError.typeMismatch(let type, let context):
      "\(place(context.codingPath)) is no \(type)"
    case DecodingError.dataCorrupted(let context):
      "\(place(context.codingPath)) is invalid (\(context.debugDescription))"
    case EncodingError.invalidValue(_, let context):
      "\(place(context.codingPath)) is invalid (\(context.debugDescription))"
    default: "\(error)"
    }
  }

  private static func place(_ path: [any CodingKey]) -> String {
    let names = path.map { key in key.intValue.map { "\($0)" } ?? key.stringValue }
    return names.isEmpty ? "the value" : "the field \(names.joined(separator: "."))"
  }
}
