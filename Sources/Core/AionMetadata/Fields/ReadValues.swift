public import AionModel
import AionPlane
import AionText

/// The values that a transaction has read through a type, so that it cannot erase what it has not
/// seen.
///
/// `Codable` skips the fields that a type does not know. So an old program that reads
/// `{"region":"eu","seats":1}` as a struct with only `seats`, and puts it back, would erase the
/// `region` of a newer program. Such a put is refused. A field that the type knows may go, and all
/// that is inside it.
///
/// The same program erases the field if it moves the value: it deletes the key, and puts the struct
/// at another. So a value that was read and deleted is checked against the puts of its type, too.
struct ReadValues {
  struct Put {
    let key: MetadataKey
    let json: [UInt8]
    let type: ValueType
    /// The fields that may go, as `Keyspace.dropping` takes them.
    let dropped: [String]
  }

  private struct Reading {
    let json: [UInt8]
    let type: ValueType
    /// Further types through which the transaction has read the same value; usually none.
    var otherTypes: [ValueType] = []

    func isRead(as other: ValueType) -> Bool {
      type == other || otherTypes.contains { $0 == other }
    }
  }

  /// What was read at each key. A key leaves it when the transaction deletes it.
  private var readings = OrderedTree<MetadataKey, Reading>()
  private var deleted: [(key: MetadataKey, reading: Reading)] = []
  /// Two puts of each type and list of dropped fields stand for all, because a type writes no field
  /// that it does not know. One of the two is at another key than any deleted one.
  private var puts: [Put] = []

  mutating func note(_ json: [UInt8], at key: MetadataKey, readAs type: ValueType) {
    guard var earlier = readings.updateValue(Reading(json: json, type: type), forKey: key),
      earlier.json == json
    else { return }
    if !earlier.isRead(as: type) { earlier.otherTypes.append(type) }
    readings[key] = earlier
  }

  func hasReading(at key: MetadataKey) -> Bool { readings.contains(key) }

  /// Forgets what was read at a key that the transaction deletes, so that a later put there may
  /// replace the whole value.
  ///
  /// - Throws: `Refusals.unknownField`.
  mutating func noteDeletion(of key: MetadataKey) throws(ClusterError) {
    guard let reading = readings.removeValue(forKey: key) else { return }
    try noteDeletion(of: reading, at: key)
  }

  mutating func noteDeletion(of range: MetadataRange) throws(ClusterError) {
    for (key, reading) in readings.elements(in: range) {
      try noteDeletion(of: reading, at: key)
    }
    readings.removeAll(in: range)
  }

  private mutating func noteDeletion(of reading: Reading, at key: MetadataKey) throws(ClusterError)
  {
    deleted.append((key, reading))
    for put in puts where put.key != key && reading.isRead(as: put.type) {
      try Self.check(put, inPlaceOf: reading, at: key)
    }
  }

  /// - Throws: `Refusals.unknownField`.
  mutating func check(_ put: Put) throws(ClusterError) {
    // A put before the first read cannot be of a value that was read.
    guard !readings.isEmpty || !deleted.isEmpty else { return }
    if let reading = readings[put.key] {
      try Self.check(put, inPlaceOf: reading, at: put.key)
    }
    guard isNeededAsSample(put) else { return }
    puts.reserveCapacity(2)
    puts.append(put)
    for (key, reading) in deleted where key != put.key && reading.isRead(as: put.type) {
      try Self.check(put, inPlaceOf: reading, at: key)
    }
  }

  private func isNeededAsSample(_ put: Put) -> Bool {
    var hasAlike = false
    for place in puts.indices where puts[place].type == put.type {
      guard puts[place].dropped == put.dropped else { continue }
      if hasAlike || puts[place].key == put.key { return false }
      hasAlike = true
    }
    return true
  }

  private static func check(
    _ put: Put, inPlaceOf reading: Reading, at key: MetadataKey
  ) throws(ClusterError) {
    guard !FieldNames(of: reading.json).areAll(in: FieldNames(of: put.json)) else { return }
    let unknown = unknownFields(of: reading).filter { path in
      !put.dropped.contains { path.isInside($0) }
    }
    guard !unknown.isEmpty else { return }
    let kept = FieldCounts(of: put.json)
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
    return ofTypes.joined().filter { path in ofTypes.allSatisfy(path.isInside(anyOf:)) }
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
  func isInside(anyOf paths: Set<FieldPath>) -> Bool {
    indices.contains { paths.contains(Array(self[...$0])) }
  }

  /// Whether this path is the field that the pattern names, or lies inside that field. The path
  /// `address.county` is inside the pattern `address`.
  func isInside(_ pattern: String) -> Bool {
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
