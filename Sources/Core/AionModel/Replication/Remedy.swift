/// What to do about a shard, in words that keep its keys apart.
package struct Remedy: Hashable, Sendable, ExpressibleByStringInterpolation,
  CustomStringConvertible,
  StringInterpolationProtocol
{
  package typealias StringInterpolation = Remedy

  package private(set) var description = ""
  /// The words without the keys of shards and tables: the same for all shards that need the same.
  package private(set) var pattern = ""

  package init(stringLiteral words: String) { appendLiteral(words) }
  package init(stringInterpolation: Remedy) { self = stringInterpolation }
  package init(literalCapacity: Int, interpolationCount: Int) {}

  package mutating func appendLiteral(_ words: String) {
    description += words
    pattern += words
  }

  package mutating func appendInterpolation(_ value: some CustomStringConvertible) {
    appendLiteral(value.description)
  }

  package mutating func appendInterpolation(_ key: ShardKey) { description += key.description }
  package mutating func appendInterpolation(_ key: TableKey) { description += key.description }

  package mutating func appendInterpolation(_ other: Remedy) {
    description += other.description
    pattern += other.pattern
  }
}
