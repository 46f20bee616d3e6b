import AionText
import SystemPackage

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// A configuration file as texts by key. The forms of the settings check the values later.
///
/// The library's own provider of JSON takes `3` for a flag and `true` for a number, does not list
/// the names in the file, and reads a file of any size.
struct ConfigurationFile {
  let values: [String: String]

  /// Contents that are valid JSON, but no valid configuration.
  enum Fault: Error, Hashable, CustomStringConvertible {
    case tooLarge
    case notAnObject
    case twice(String)
    case nested(String)

    var description: String {
      switch self {
      case .tooLarge: "it is too long; of its bytes at most \(byteLimit) are read"
      case .notAnObject: "it is not one object in braces"
      case .twice(let key): "\(key) stands twice"
      case .nested(let key):
        "the list \(key) has something other than texts, numbers and flags in it"
      }
    }
  }

  static let byteLimit = 1 << 20

  /// Reads a file in UTF-8, or in UTF-16 or UTF-32 as JSON's decoder detects them.
  init(path: String) throws {
    let bytes = try Self.bytes(of: path)
    let decoder = JSONDecoder()
    decoder.allowsJSON5 = true
    let root: JSONValue
    do { root = try decoder.decode(JSONValue.self, from: Data(bytes)) } catch {
      throw LineReader.fault(in: bytes) ?? JSONOutline(of: bytes).fault ?? error
    }
    let outline = JSONOutline(of: bytes)
    if outline.fault == nil, let repeated = outline.repeatedKey { throw repeated }
    guard case .object(let members) = root else { throw Fault.notAnObject }
    var values: [String: String] = [:]
    try Self.flatten(members, below: "", into: &values)
    self.values = values
  }

  private static func bytes(of path: String) throws -> [UInt8] {
    let file = try FileDescriptor.open(FilePath(path), .readOnly)
    return try file.closeAfter {
      var bytes: [UInt8] = []
      var chunk = [UInt8](repeating: 0, count: 1 << 16)
      while bytes.count <= byteLimit {
        let count = try chunk.withUnsafeMutableBytes { try file.read(into: $0) }
        guard count > 0 else { return bytes }
        bytes += chunk[..<count]
      }
      throw Fault.tooLarge
    }
  }

  private static func flatten(
    _ members: [String: JSONValue], below prefix: String, into values: inout [String: String]
  ) throws(Fault) {
    // Sorted, so that the same one of several faults is always reported.
    for (name, value) in members.sorted(by: { $0.key < $1.key }) {
      let key = prefix + name
      switch value {
      case .null: break
      case .object(let members): try flatten(members, below: key + ".", into: &values)
      case .text(let text):
        guard values.updateValue(text, forKey: key) == nil else { throw .twice(key) }
      case .list(let items):
        let texts = items.compactMap { item in if case .text(let text) = item { text } else { nil }
        }
        guard texts.count == items.count else { throw .nested(key) }
        guard values.updateValue(texts.joined(separator: ","), forKey: key) == nil else {
          throw .twice(key)
        }
      }
    }
  }
}

/// A JSON value. Flags and numbers are kept as texts.
private enum JSONValue: Decodable {
  case null
  case text(String)
  case list([JSONValue])
  case object([String: JSONValue])

  init(from decoder: any Decoder) throws {
    if let members = try? decoder.container(keyedBy: MemberName.self) {
      var values: [String: JSONValue] = [:]
      for name in members.allKeys {
        values[name.stringValue] = try members.decode(JSONValue.self, forKey: name)
      }
      self = .object(values)
    } else if var items = try? decoder.unkeyedContainer() {
      var values: [JSONValue] = []
      while !items.isAtEnd { values.append(try items.decode(JSONValue.self)) }
      self = .list(values)
    } else {
      self = try Self.scalar(in: try decoder.singleValueContainer())
    }
  }

  private static func scalar(in container: any SingleValueDecodingContainer) throws -> JSONValue {
    if container.decodeNil() { return .null }
    if let flag = try? container.decode(Bool.self) { return .text("\(flag)") }
    if let number = try? container.decode(Int.self) { return .text("\(number)") }
    if let number = try? container.decode(Double.self) { return .text("\(number)") }
    return .text(try container.decode(String.self))
  }

  private struct MemberName: CodingKey {
    let stringValue: String
    var intValue: Int? { nil }

    init(stringValue: String) { self.stringValue = stringValue }
    init?(intValue: Int) { nil }
  }
}
