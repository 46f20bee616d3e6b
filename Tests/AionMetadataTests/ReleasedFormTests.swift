import AionServer
import Foundation
import Testing

@Suite("Random keys and values have the bytes that release 0.8.0 gave them")
struct ReleasedFormTests {
  private static let seeds: [UInt64] = [1, 2, 3]
  private static let untyped = Keyspace<Int>("")
  private static let place = MetadataKey(database: .cluster, bytes: [1])

  /// A type of a user's, which accepts more texts than it writes.
  private struct Code: KeyPart, Equatable {
    let keyText: String

    init(keyText: String) { self.keyText = keyText.lowercased() }
  }

  private struct Values {
    var random: SplitMix64

    mutating func below(_ end: Int) -> Int { Int.random(in: 0..<end, using: &random) }

    mutating func integer() -> Int {
      below(20) == 0 ? [.min, .max][below(2)] : Int(truncatingIfNeeded: random.next()) >> below(64)
    }

    mutating func text() -> String {
      let pieces = ["a", "Z", "7", "-", ".", "/", ",", ",/", " ", "&", "\0", "2C", "ü", "\u{301}"]
      return (0..<below(6)).map { _ in pieces[below(pieces.count)] }.joined()
    }

    mutating func data() -> Data { Data((0..<below(5)).map { _ in UInt8(below(256)) }) }

    mutating func id() -> UUID {
      withUnsafeBytes(of: (random.next(), random.next())) { UUID(uuid: $0.load(as: uuid_t.self)) }
    }

    /// In the years 1 to 9999.
    mutating func date() -> Date {
      let whole = [below(315_000_000_000) - 63_000_000_000, below(2_000_000_000), below(9) - 4]
      let unit = [1, 1_000, 1_000_000, 1_000_000_000][below(4)]
      let fraction = below(10) == 0 ? 1.0.nextDown : Double(below(unit)) / Double(unit)
      return Date(timeIntervalSinceReferenceDate: Double(whole[below(3)]) + fraction)
    }

    /// In half of the cases, with one byte changed, added or removed.
    mutating func damaged(_ text: String) -> [UInt8] {
      var bytes = Array(text.utf8)
      let choice = Array("0169-+.,/ aAfFgZT:\n".utf8) + [0xC3]
      let (place, byte) = (below(bytes.count + 1), choice[below(choice.count)])
      switch below(6) {
      case 0: bytes.insert(byte, at: place)
      case 1 where place < bytes.count: bytes[place] = byte
      case 2 where place < bytes.count: bytes.remove(at: place)
      default: break
      }
      return bytes
    }
  }

  /// One type of part, with its released form.
  private struct Form<Part: KeyPart & Equatable> {
    let make: (inout Values) -> Part
    let write: (Part) -> String
    let read: (String) -> Part?
  }

  private func compare<Part>(_ form: Form<Part>, seed: UInt64) throws {
    var values = Values(random: SplitMix64(seed: seed))
    let whole = Self.untyped.keyed(by: Part.self)
    let pairs = Self.untyped.keyed(by: Part.self, Part.self)
    for _ in 0..<1_000 {
      let (first, second) = (form.make(&values), form.make(&values))
      let key = ReleasedForms.key(of: [form.write(first), form.write(second)])
      try #require(whole.storedKey(first).bytes == Array(form.write(first).utf8), "seed \(seed)")
      try #require(pairs.storedKey((first, second)).bytes == Array(key.utf8), "seed \(seed)")

      let one = values.damaged(form.write(first))
      let part = String(validating: one, as: UTF8.self).flatMap(form.read)
      let isStored = part.map { Array(form.write($0).utf8) } == one
      let found = one.withUnsafeBufferPointer(whole.key(in:))
      try #require(found == (isStored ? part : nil), "seed \(seed): \(one)")

      let two = values.damaged(key)
      let texts = String(validating: two, as: UTF8.self).flatMap(ReleasedForms.texts) ?? []
      let parts = texts.compactMap(form.read)
      let isPair =
        parts.count == 2 && Array(ReleasedForms.key(of: parts.map(form.write)).utf8) == two
      let pair = two.withUnsafeBufferPointer(pairs.key(in:)).map { [$0.0, $0.1] }
      try #require(pair == (isPair ? parts : nil), "seed \(seed): \(two)")
    }
  }

  private func compareIntegers<Number: KeyPart & FixedWidthInteger>(
    _: Number.Type, seed: UInt64
  ) throws {
    let form = Form<Number>(
      make: { Number(truncatingIfNeeded: $0.integer()) }, write: { ReleasedForms.text(of: $0) },
      read: { ReleasedForms.integer(in: $0) })
    try compare(form, seed: seed)
  }

  @Test("Integers as parts of keys", arguments: seeds)
  func integerParts(seed: UInt64) throws {
    try compareIntegers(Int.self, seed: seed)
    try compareIntegers(UInt64.self, seed: seed)
    try compareIntegers(Int16.self, seed: seed)
  }

  @Test("The other parts of keys", arguments: seeds)
  func otherParts(seed: UInt64) throws {
    try compare(Form(make: { $0.text() }, write: { $0 }, read: { $0 }), seed: seed)
    try compare(
      Form(make: { $0.id() }, write: { $0.uuidString }, read: { UUID(uuidString: $0) }), seed: seed)
    try compare(
      Form<Date>(
        make: { $0.date() }, write: { ReleasedForms.text(of: $0) },
        read: { ReleasedForms.date(in: $0) }), seed: seed)
    try compare(
      Form<Data>(
        make: { $0.data() }, write: { ReleasedForms.text(of: $0) },
        read: { ReleasedForms.data(in: $0) }), seed: seed)
    try compare(
      Form(make: { Code(keyText: $0.text()) }, write: { $0.keyText }, read: { Code(keyText: $0) }),
      seed: seed)
  }

  @Test("A listing puts parts and values of any size at their places in its tuples")
  func layouts() async throws {
    struct Mark: Codable, Equatable { let flag: Bool }
    let plane = InMemoryControlPlane()
    let (id, date) = (UUID(), Date(timeIntervalSinceReferenceDate: 1.5))
    let small = Keyspace<Mark>("a/").keyed(by: Int8.self, UUID.self, Int16.self, String.self)
    let mixed = Keyspace<Int>("b/").keyed(by: Date.self, Data.self, UInt8.self)
    for number in 0..<3 {
      try await plane.put(Mark(flag: number == 1), at: (-3, id, Int16(number), "a&b"), in: small)
      try await plane.put(number, at: (date, Data([9]), UInt8(number)), in: mixed)
    }
    let (first, second) = (try await plane.list(small)[1], try await plane.list(mixed)[2])
    #expect(first.key == (-3, id, 1, "a&b"))
    #expect(first.value == Mark(flag: true))
    #expect(second.key == (date, Data([9]), 2))
    #expect(second.value == 2)
    #expect(try await plane.keys(mixed, reversed: true).map(\.2) == [2, 1, 0])
  }

  @Test("Integers as values", arguments: seeds)
  func integerValues(seed: UInt64) throws {
    var values = Values(random: SplitMix64(seed: seed))
    for _ in 0..<3_000 {
      let number = values.integer()
      let written = try StoredJSON.encode(number, at: Self.place)
      let foundations = Array(try JSONEncoder().encode(number))
      try #require(written == foundations, "seed \(seed)")
      let json = values.damaged("\(number)")
      try #require(Int(json: json) == ReleasedForms.integer(json: json), "seed \(seed): \(json)")
      let read: Int64? = try? StoredJSON.decode(json, at: Self.place)
      let expected = try? JSONDecoder().decode(Int64.self, from: Data(json))
      try #require(read == expected, "seed \(seed): \(json)")
    }
  }

  @Test("Dates as values", arguments: seeds)
  func dateValues(seed: UInt64) throws {
    var values = Values(random: SplitMix64(seed: seed))
    let quote = Array("\"".utf8)
    for _ in 0..<3_000 {
      let date = values.date()
      let text = ReleasedForms.json(of: date)
      let written = try StoredJSON.encode(date, at: Self.place)
      try #require(written == quote + text.utf8 + quote, "seed \(seed): \(text)")
      let json = quote + values.damaged(text) + quote
      let read: Date? = try? StoredJSON.decode(json, at: Self.place)
      let string = try? JSONDecoder().decode(String.self, from: Data(json))
      try #require(read == string.flatMap(ReleasedForms.date(json:)), "seed \(seed): \(json)")
    }
  }
}
