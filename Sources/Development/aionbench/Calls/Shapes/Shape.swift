import AionCluster
import Foundation

/// A type of key and a type of value, in a keyspace and in a table of SQLite.
struct Shape<Key: Sendable, Value: Codable & Equatable & Sendable> {
  /// The name of the keyspace and of the table.
  let name: String
  let title: String
  let keyspace: TypedKeyspace<Key, Value>
  /// Higher numbers give higher keys.
  let key: @Sendable (Int) -> Key
  let value: @Sendable (Int) -> Value
  /// SQLite's column types: one for each part of the key, and then one for the value.
  let columns: [String]
  let bindKey: (Key, SQLiteConnection.Row) -> Void
  let readKey: (SQLiteConnection.Row) -> Key
  var goals: [ShapeCall: Double] = [:]
}

extension Shape<Int, Int> {
  static var counters: Self {
    Self(
      name: "counters", title: "Int keys, Int values",
      keyspace: Keyspace<Int>("counters/").keyed(by: Int.self), key: { 3 * $0 }, value: { 7 * $0 },
      columns: ["INTEGER", "INTEGER"], bindKey: { $1.bind($0, at: 1) },
      readKey: { $0.integer(at: 0) }, goals: [.values: 0.7, .getMany: 1, .load: 0.5])
  }
}

extension Shape<(Date, UUID), Int> {
  static var timers: Self {
    Self(
      name: "timers", title: "(Date, UUID) keys, Int values",
      keyspace: Keyspace<Int>("timers/").keyed(by: Date.self, UUID.self),
      key: { (.numbered($0), .numbered($0)) }, value: { $0 }, columns: ["REAL", "BLOB", "INTEGER"],
      bindKey: { key, row in
        row.bind(key.0.timeIntervalSinceReferenceDate, at: 1)
        withUnsafeBytes(of: key.1.uuid) { row.bind($0, at: 2) }
      },
      readKey: {
        let id = UUID(uuid: $0[1].loadUnaligned(as: uuid_t.self))
        return (Date(timeIntervalSinceReferenceDate: $0.real(at: 0)), id)
      }, goals: [.keys: 2])
  }
}

extension Shape<Int, Order> {
  static var orders: Self {
    Self(
      name: "orders", title: "Int keys, structs with a UUID, a Date and five lines",
      keyspace: Keyspace<Order>("orders/").keyed(by: Int.self), key: { $0 },
      value: { Order(number: $0) }, columns: ["INTEGER", "BLOB"], bindKey: { $1.bind($0, at: 1) },
      readKey: { $0.integer(at: 0) }, goals: [.values: 1])
  }
}

extension Shape<(Tier, Data, String, Int), String> {
  static var labels: Self {
    Self(
      name: "labels", title: "(enum, Data, String, Int) keys, String values",
      keyspace: Keyspace<String>("labels/").keyed(by: Tier.self, Data.self, String.self, Int.self),
      key: { (.paid, Data([UInt8](bigEndian: UInt64($0 / 100))), "sales & more", $0) },
      value: { "label \($0)" }, columns: ["BLOB", "BLOB", "BLOB", "INTEGER", "BLOB"],
      bindKey: { key, row in
        row.bind(key.0.rawValue, at: 1)
        key.1.withUnsafeBytes { row.bind($0, at: 2) }
        row.bind(key.2, at: 3)
        row.bind(key.3, at: 4)
      },
      readKey: {
        (Tier(rawValue: $0.text(at: 0)) ?? .free, Data($0[1]), $0.text(at: 2), $0.integer(at: 3))
      })
  }
}

extension Shape<String, [Int]> {
  static var series: Self {
    Self(
      name: "series", title: "String keys, arrays of ten numbers",
      keyspace: Keyspace<[Int]>("series/").keyed(by: String.self),
      key: { "sensor-\(100_000_000 + $0)" }, value: { Array($0..<$0 + 10) },
      columns: ["BLOB", "BLOB"], bindKey: { $1.bind($0, at: 1) }, readKey: { $0.text(at: 0) })
  }
}

enum Tier: String, KeyPart { case free, paid }

struct Order: Codable, Equatable, Sendable {
  struct Line: Codable, Equatable, Sendable {
    let article: String
    let count: Int
    let cents: Int
  }

  let id: UUID
  let placed: Date
  let lines: [Line]

  init(number: Int) {
    id = .numbered(number)
    placed = .numbered(number)
    lines = (1...5).map {
      Line(article: "article-\(number % 997 + $0)", count: $0, cents: 199 * $0)
    }
  }
}

extension Date {
  fileprivate static func numbered(_ number: Int) -> Date {
    Date(timeIntervalSinceReferenceDate: 820_000_000.000_123 + Double(number) * 0.371)
  }
}

extension UUID {
  fileprivate static func numbered(_ number: Int) -> UUID {
    var random = SplitMix64(seed: UInt64(number))
    return withUnsafeBytes(of: (random.next(), random.next())) {
      UUID(uuid: $0.load(as: uuid_t.self))
    }
  }
}
