import AionText

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// The names from the top of a value down to a field. All elements of an array have the same path.
typealias FieldPath = [String]

/// Finds the fields of a stored value that `Value` does not know. It decodes a `Value`, notes the
/// fields for which that type asks, and keeps the paths of all others.
///
/// It would not do to only encode the value again and compare, because a type may still read a
/// field that it no longer writes. But a field that it writes and never reads, such as `let kind =
/// "a"`, is known too.
struct UnknownFields<Value: Decodable>: Decodable {
  private let value: Value
  private let top = Place(path: [])

  init(from decoder: any Decoder) throws {
    value = try NotingDecoder(base: decoder, place: top).decode(Value.self)
  }

  /// - Parameter encode: Gives the JSON that a put of the value would store.
  func paths(encodingBy encode: (any Encodable) -> ParsedJSON?) -> Set<FieldPath> {
    let unasked = paths(notIn: nil)
    guard !unasked.isEmpty, let written = (value as? any Encodable).flatMap(encode) else {
      return unasked
    }
    return paths(notIn: written)
  }

  private func paths(notIn written: ParsedJSON?) -> Set<FieldPath> {
    var paths: Set<FieldPath> = []
    var places = [(place: top, written: written)]
    while let (place, written) = places.popLast() {
      let (asked, parts) = (place.asked, written?.parts ?? [:])
      for name in place.stored where !asked.contains(name) && parts[name] == nil {
        paths.insert(place.path + [name])
      }
      places += place.children.map { ($1, parts[$0]) }
    }
    return paths
  }
}

/// The fields that `Value` may know, also if it cannot decode the stored value.
struct KnownFields<Value: Decodable>: Decodable {
  private let top = Place(path: [])

  init(from decoder: any Decoder) {
    _ = try? NotingDecoder(base: decoder, place: top).decode(Value.self)
  }

  /// True also for a field inside a known one that the decoding has not reached.
  func mayInclude(_ path: FieldPath) -> Bool {
    var places = [top]
    for name in path {
      var objects: [Place] = []
      while let place = places.popLast() {
        if place.openings.isEmpty { places += place.children.values } else { objects.append(place) }
      }
      guard !objects.isEmpty else { return true }
      guard objects.flatMap(\.openings).contains(where: { $0.keys.init(stringValue: name) != nil })
      else { return false }
      places = objects.compactMap { $0.children[name] }
    }
    return true
  }
}

extension ParsedJSON {
  /// The fields of an object by their names, or the elements of an array by their numbers.
  fileprivate var parts: [String: ParsedJSON] {
    switch content {
    case .object(let members): Dictionary(members.map { ($0.name, $0.value) }) { $1 }
    case .list(let elements): Dictionary(elements.enumerated().map { ("\($0)", $1) }) { $1 }
    default: [:]
    }
  }
}

/// An object or an array of the stored value. A type may open it more than once.
private final class Place {
  /// What one container has asked for.
  final class Opening {
    let keys: any CodingKey.Type
    var asked: Set<String> = []
    var hasFailed = false

    init(by keys: any CodingKey.Type) { self.keys = keys }
  }

  let path: FieldPath
  /// The fields that are not null; empty until the type opens it as an object.
  var stored: [String] = []
  var openings: [Opening] = []
  private(set) var children: [String: Place] = [:]

  init(path: FieldPath) { self.path = path }

  /// An enum may try its cases in turn. What a case has asked for before it failed is not known to
  /// the case that fits.
  var asked: Set<String> {
    let last = openings.last?.keys
    return Set(openings.filter { !$0.hasFailed || $0.keys == last }.flatMap(\.asked))
  }

  func field(_ name: String) -> Place { child(name, at: path + [name]) }
  func element(_ number: Int) -> Place { child(String(number), at: path) }

  private func child(_ name: String, at path: FieldPath) -> Place {
    let child = children[name] ?? Place(path: path)
    children[name] = child
    return child
  }
}

private struct AnyKey: CodingKey {
  let stringValue: String
  var intValue: Int? { nil }

  init(stringValue: String) { self.stringValue = stringValue }
  init?(intValue: Int) { nil }
}

/// Whether Foundation decodes this type by itself, from a value without fields.
private func isLeaf(_ type: any Decodable.Type) -> Bool {
  let known: [any Decodable.Type] = [
    String.self, Bool.self, Int.self, Double.self, Date.self, Data.self, URL.self, Decimal.self,
    Float.self, Int8.self, Int16.self, Int32.self, Int64.self, Int128.self, UInt.self, UInt8.self,
    UInt16.self, UInt32.self, UInt64.self, UInt128.self,
  ]
  return known.contains { $0 == type }
}

/// Passes every call on to Foundation's decoder, and notes the keys.
private struct NotingDecoder: Decoder, SingleValueDecodingContainer {
  let base: any Decoder
  let place: Place

  var codingPath: [any CodingKey] { base.codingPath }
  var userInfo: [CodingUserInfoKey: Any] { base.userInfo }

  func container<Key: CodingKey>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
    let all = try base.container(keyedBy: AnyKey.self)
    place.stored = try all.allKeys.filter { try !all.decodeNil(forKey: $0) }.map(\.stringValue)
    let opening = Place.Opening(by: type)
    place.openings.append(opening)
    return KeyedDecodingContainer(
      NotingObject(base: try base.container(keyedBy: type), place: place, opening: opening))
  }

  func unkeyedContainer() throws -> any UnkeyedDecodingContainer {
    NotingArray(base: try base.unkeyedContainer(), place: place)
  }

  func singleValueContainer() -> any SingleValueDecodingContainer { self }
  func decodeNil() -> Bool { (try? base.singleValueContainer().decodeNil()) ?? false }

  func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
    try isLeaf(type) ? base.singleValueContainer().decode(type) : Value(from: self)
  }

  // The protocols have defaults for these two types, which throw.
  func decode(_ type: Int128.Type) throws -> Int128 { try Int128(from: base) }
  func decode(_ type: UInt128.Type) throws -> UInt128 { try UInt128(from: base) }
}

private struct NotingObject<Key: CodingKey>: KeyedDecodingContainerProtocol {
  let base: KeyedDecodingContainer<Key>
  let place: Place
  let opening: Place.Opening

  var codingPath: [any CodingKey] { base.codingPath }
  var allKeys: [Key] { base.allKeys }

  func contains(_ key: Key) -> Bool { base.contains(noting(key)) }
  func decodeNil(forKey key: Key) throws -> Bool { try base.decodeNil(forKey: noting(key)) }

  func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value {
    do {
      if isLeaf(type) || !base.contains(key) { return try base.decode(type, forKey: noting(key)) }
      return try Value(from: superDecoder(forKey: key))
    } catch {
      opening.hasFailed = true
      throw error
    }
  }

  func decode(_ type: Int128.Type, forKey key: Key) throws -> Int128 {
    try base.decode(type, forKey: noting(key))
  }

  func decode(_ type: UInt128.Type, forKey key: Key) throws -> UInt128 {
    try base.decode(type, forKey: noting(key))
  }

  func nestedContainer<Nested: CodingKey>(
    keyedBy type: Nested.Type, forKey key: Key
  ) throws -> KeyedDecodingContainer<Nested> {
    try superDecoder(forKey: key).container(keyedBy: type)
  }

  func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer {
    try superDecoder(forKey: key).unkeyedContainer()
  }

  func superDecoder() throws -> any Decoder {
    opening.asked.insert("super")
    return NotingDecoder(base: try base.superDecoder(), place: place.field("super"))
  }

  func superDecoder(forKey key: Key) throws -> any Decoder {
    NotingDecoder(
      base: try base.superDecoder(forKey: noting(key)), place: place.field(key.stringValue))
  }

  private func noting(_ key: Key) -> Key {
    opening.asked.insert(key.stringValue)
    return key
  }
}

private struct NotingArray: UnkeyedDecodingContainer {
  var base: any UnkeyedDecodingContainer
  let place: Place

  var codingPath: [any CodingKey] { base.codingPath }
  var count: Int? { base.count }
  var isAtEnd: Bool { base.isAtEnd }
  var currentIndex: Int { base.currentIndex }

  mutating func decodeNil() throws -> Bool { try base.decodeNil() }

  mutating func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
    try isLeaf(type) ? base.decode(type) : next { try Value(from: $0) }
  }

  mutating func decode(_ type: Int128.Type) throws -> Int128 { try base.decode(type) }
  mutating func decode(_ type: UInt128.Type) throws -> UInt128 { try base.decode(type) }

  mutating func nestedContainer<Nested: CodingKey>(
    keyedBy type: Nested.Type
  ) throws -> KeyedDecodingContainer<Nested> {
    try next { try $0.container(keyedBy: type) }
  }

  mutating func nestedUnkeyedContainer() throws -> any UnkeyedDecodingContainer {
    try next { try $0.unkeyedContainer() }
  }

  mutating func superDecoder() throws -> any Decoder { try next { $0 } }

  /// If decoding an element fails, the container stays at that element, so that the caller can try
  /// to decode it as another type.
  private mutating func next<Answer>(_ read: (NotingDecoder) throws -> Answer) throws -> Answer {
    var advanced = base
    let element = try advanced.superDecoder()
    let answer = try read(NotingDecoder(base: element, place: place.element(base.currentIndex)))
    base = advanced
    return answer
  }
}
