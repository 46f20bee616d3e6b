import AionCatalog
public import AionModel
import AionText

/// The values that a transaction has read through a type, so that it cannot erase what it has not
/// seen.
///
/// `Codable` skips the fields that a type does not know. So an old program that reads
/// `{"region":"eu","seats":1}` as a struct with only `seats`, and puts it back, would erase the
/// `region` of a newer program. Such a put is refused. A field that the type knows may go, and all
/// that is inside it.
struct ReadValues {
  private struct Reading {
    let json: [UInt8]
    let type: any Decodable.Type
    /// Further types through which the transaction has read the same value; usually none.
    var otherTypes: [any Decodable.Type] = []
  }

  /// What was read at each key. The reading is nil once the transaction has deleted the key.
  private var readings = KeyedValues<Reading?>()

  mutating func note(_ json: [UInt8], at key: MetadataKey, readAs type: any Decodable.Type) {
    guard var earlier = readings.value(of: key) ?? nil, earlier.json == json else {
      return readings.set(key, to: Reading(json: json, type: type))
    }
    guard earlier.type != type, !earlier.otherTypes.contains(where: { $0 == type }) else { return }
    earlier.otherTypes.append(type)
    readings.set(key, to: earlier)
  }

  func hasReading(at key: MetadataKey) -> Bool { (readings.value(of: key) ?? nil) != nil }

  /// Forgets what was read at a key that the transaction deletes, so that a later put may replace
  /// the whole value.
  mutating func forget(_ key: MetadataKey) {
    if readings.value(of: key) != nil { readings.set(key, to: nil) }
  }

  mutating func forget(_ range: MetadataRange) { readings.removeAll(in: range) }

  /// - Parameter dropped: The fields that may go, as `Keyspace.dropping` takes them.
  /// - Throws: `Refusals.unknownField`.
  func check(
    putting json: [UInt8], at key: MetadataKey, dropping dropped: [String]
  ) throws(ClusterError) {
    guard let reading = readings.value(of: key) ?? nil,
      !FieldNames(of: reading.json).areAll(in: FieldNames(of: json))
    else { return }
    let unknown = Self.unknownFields(of: reading).filter { path in
      !dropped.contains { path.isInside($0) }
    }
    guard !unknown.isEmpty else { return }
    let kept = FieldCounts(of: json)
    let lost = unknown.filter { kept?.lacks($0) ?? true }
    guard let first = lost.map({ $0.joined(separator: ".") }).min() else { return }
    throw Refusals.unknownField((key.words, first, "\(reading.type)"))
  }

  /// The stored fields that none of the reading types knows. A type that cannot decode the value
  /// does not count as one of its readers.
  private static func unknownFields(of reading: Reading) -> [FieldPath] {
    let ofTypes = ([reading.type] + reading.otherTypes).compactMap {
      StoredJSON.unknownFields(in: reading.json, to: $0)
    }
    return ofTypes.joined().filter { path in
      ofTypes.allSatisfy { unknown in
        path.indices.contains { unknown.contains(Array(path[...$0])) }
      }
    }
  }
}

/// How many objects a value has at each path, and how many of them have each field.
private struct FieldCounts {
  private var objects: [FieldPath: Int] = [:]
  private var fields: [FieldPath: Int] = [:]

  /// Nil if it is nested deeper than Foundation would read it.
  init?(of json: [UInt8]) {
    guard let top = try? ParsedJSON(line: json[...], deepest: 512) else { return nil }
    var pending = [(value: top, path: FieldPath())]
    while let (value, path) = pending.popLast() {
      if case .list(let elements) = value.content { pending += elements.map { ($0, path) } }
      guard case .object(let members) = value.content else { continue }
      objects[path, default: 0] += 1
      for member in members {
        if case .null = member.value.content { continue }
        fields[path + [member.name], default: 0] += 1
        pending.append((member.value, path + [member.name]))
      }
    }
  }

  /// Whether some object that could have this field lacks it. For `prices.discount`, every element
  /// of the array `prices` must have a `discount`: the elements may have been reordered, so any of
  /// them could be the one that had the field.
  func lacks(_ field: FieldPath) -> Bool {
    fields[field, default: 0] < objects[Array(field.dropLast()), default: 0]
  }
}

extension FieldPath {
  /// Whether this path is the field that the pattern names, or lies inside that field. The path
  /// `address.county` is inside the pattern `address`.
  fileprivate func isInside(_ pattern: String) -> Bool {
    let wanted = pattern.split(separator: ".", omittingEmptySubsequences: false)
    func matches(_ names: [Substring]) -> Bool {
      names.starts(with: wanted) { $1 == "*" || $0 == $1 }
    }
    // A name may have dots itself, as the key of a dictionary often does.
    return matches(map { $0[...] })
      || matches(flatMap { $0.split(separator: ".", omittingEmptySubsequences: false) })
  }
}

extension Refusals {
  /// A transaction has read a value through a type that does not know one of its fields, and would
  /// erase that field.
  public static let unknownField = NamedRefusal("ZA110") {
    (put: (key: String, field: String, type: String)) in
    "the put would erase the field \(put.field) of \(put.key), which \(put.type) does not know; "
      + "run a program that knows it, or remove it with keyspace.dropping(\"\(put.field)\")"
  }
}
