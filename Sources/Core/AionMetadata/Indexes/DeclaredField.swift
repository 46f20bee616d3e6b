import AionModel
import AionPlane
import AionText

/// A `Field` without its types, and the checks that it fits the type of the values.
// A key path is immutable, and this one is only described, never applied.
struct DeclaredField: @unchecked Sendable {
  let definition: IndexDefinition.Field
  let path: AnyKeyPath
  let type: any Encodable.Type

  /// - Throws: `Refusals.invalidArgument` if no put of a `Value` could fill the field.
  func check<Value: Decodable>(in _: Value.Type) throws(ClusterError) {
    let name = String(decoding: definition.name, as: UTF8.self)
    if let type = type as? any Decodable.Type, CodingKeysProbe.keys(of: type) != nil {
      throw Refusals.invalidArgument(
        "\(type) is stored as a JSON object, so the field \"\(name.shown)\" has no order; encode "
          + "that type as a single value, or give \(Value.self) a field with its raw value")
    }
    guard isOwnProperty(of: Value.self), let keys = CodingKeysProbe.keys(of: Value.self),
      keys.init(stringValue: name) == nil
    else { return }
    throw Refusals.invalidArgument(
      "\(Value.self) has no field \"\(name.shown)\"; give Field the name that it has in the JSON. "
        + "For a field that only encode(to:) writes, give it the key path of a computed property")
  }

  /// The coding keys of a type say nothing about an inherited, a nested or a computed property.
  private func isOwnProperty<Value>(of _: Value.Type) -> Bool {
    guard let path = path as? PartialKeyPath<Value>, MemoryLayout.offset(of: path) != nil else {
      return false
    }
    return !"\(path)".trimmingPrefix("\\\(Value.self).").contains(".")
  }
}

/// Learns the coding keys of a type, by letting it begin to decode.
private struct CodingKeysProbe: Decoder {
  private struct Found: Error { let keys: (any CodingKey.Type)? }

  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  /// Nil if it does not decode by keys.
  static func keys(of type: any Decodable.Type) -> (any CodingKey.Type)? {
    do { _ = try type.init(from: Self()) } catch { return (error as? Found)?.keys }
    return nil
  }

  func container<Key>(keyedBy keys: Key.Type) throws -> KeyedDecodingContainer<Key> {
    throw Found(keys: keys)
  }
  func unkeyedContainer() throws -> any UnkeyedDecodingContainer { throw Found(keys: nil) }
  func singleValueContainer() throws -> any SingleValueDecodingContainer { throw Found(keys: nil) }
}
