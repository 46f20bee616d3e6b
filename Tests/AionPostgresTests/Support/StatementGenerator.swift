import AionModel
import AionPostgres
import AionSQL

/// Generates random statements, reproducibly from a seed.
struct StatementGenerator {
  var random: SplitMix64

  init(seed: UInt64) { random = SplitMix64(seed: seed) }

  mutating func oneIn(_ count: Int) -> Bool { Int.random(in: 0..<count, using: &random) == 0 }

  private mutating func one(of texts: [String]) -> String {
    texts.randomElement(using: &random) ?? ""
  }

  // MARK: - Noise

  private static let words =
    """
    SELECT FROM WHERE GROUP BY HAVING ORDER LIMIT OFFSET DISTINCT ALL AS ON USING JOIN LEFT FULL \
    CROSS NATURAL UNION INTERSECT EXCEPT WITH RECURSIVE VALUES CASE WHEN THEN ELSE END AND OR NOT \
    IN IS NULL LIKE ILIKE BETWEEN EXISTS ANY ARRAY CAST COPY TO STDOUT DECLARE CURSOR FOR FETCH \
    FILTER OVER PARTITION ROW COLLATE OPERATOR INTERVAL CREATE ALTER DROP ROLE DATABASE PASSWORD \
    SET SHOW BEGIN COMMIT nodes shards replicas databases roles changes pg_class pg_type node \
    shard leader table_id name count sum max array_agg string_agg unnest generate_series now \
    extract lower substring coalesce nullif row_number int text bool timestamptz regclass public \
    pg_catalog n s x ( ) ( ) ( ) [ ] , , , . . ; :: = <> < > <= >= + - * / % ^ || ~ !~ ~~ @> && | \
    << -> # ? : := 'a' '%' '' '{1,2}' '2026-01-02' '1 day' "node" "x" $1 $2 $65535 0 1 2 1664 \
    9223372036854775807 9223372036854775808 1e308 1e999 .5 E'\\n' $$a$$ $a$b$a$ -- /* */ ä 🙂
    """.split(separator: " ").map(String.init)

  /// Tokens in any order.
  mutating func noise() -> String {
    let count = Int.random(in: 1...30, using: &random)
    let start = oneIn(4) ? "" : "SELECT "
    return start + (0..<count).map { _ in one(of: Self.words) }.joined(separator: " ")
  }

  /// Deletes, doubles, swaps or replaces a few tokens of `text`.
  mutating func mutation(of text: String) -> String {
    var parts = Self.parts(of: text).map(\.text)
    for _ in 0..<Int.random(in: 1...4, using: &random) where !parts.isEmpty {
      let place = Int.random(in: parts.indices, using: &random)
      switch Int.random(in: 0..<4, using: &random) {
      case 0: parts.remove(at: place)
      case 1: parts.insert(parts[place], at: place)
      case 2: parts.swapAt(place, Int.random(in: parts.indices, using: &random))
      default: parts[place] = one(of: Self.words)
      }
    }
    return parts.joined(separator: " ")
  }

  // MARK: - Equivalent texts

  private static func parts(of text: String) -> [(text: String, isWord: Bool)] {
    guard let tokens = try? Lexer.tokens(of: text) else { return [(text, false)] }
    let bytes = Array(text.utf8)
    return zip(tokens, tokens.dropFirst()).map { token, next -> (text: String, isWord: Bool) in
      var part = bytes[token.place..<next.place]
      while part.last == UInt8(ascii: " ") { part.removeLast() }
      let isWord = if case .word = token.kind { true } else { false }
      return (String(decoding: part, as: UTF8.self), isWord)
    }
  }

  /// The same tokens with different white space and letter case.
  mutating func respaced(_ text: String) -> String {
    var result = ""
    for part in Self.parts(of: text) {
      result += part.isWord && oneIn(2) ? part.text.uppercased() : part.text
      result += one(of: [" ", " ", "\n\t", " /* it's /* a */ \"remark */ ", " -- it's one, too\n"])
    }
    return result
  }

  // MARK: - Expressions that are also valid in SQLite

  /// A number; operators have the precedence that both dialects give them.
  mutating func number(_ depth: Int = 3) -> String {
    guard depth > 0, !oneIn(4) else {
      return one(of: ["shard", "table_id", "database_id", "0", "1", "2", "7"])
    }
    let (left, right) = (number(depth - 1), number(depth - 1))
    switch Int.random(in: 0..<8, using: &random) {
    case 0: return "(\(left) - \(right))"
    case 1: return "(- \(left))"
    case 2: return "nullif(\(left), \(right))"
    case 3: return "coalesce(\(left), \(right))"
    case 4: return "CASE WHEN \(condition(depth - 1)) THEN \(left) ELSE \(right) END"
    default: return "\(left) \(one(of: ["+", "-", "*"])) \(right)"
    }
  }

  mutating func condition(_ depth: Int = 3) -> String {
    let (left, right) = (number(max(depth - 1, 0)), number(max(depth - 1, 0)))
    guard depth > 0 else { return "\(left) \(one(of: ["=", "<>", "<", ">="])) \(right)" }
    let (one, other) = (condition(depth - 1), condition(depth - 1))
    switch Int.random(in: 0..<9, using: &random) {
    case 0: return "\(left) IS NULL"
    case 1: return "(\(left)) IN (\(right), 1, 2)"
    case 2: return "(\(left)) BETWEEN (\(right)) AND 5"
    case 3: return "node = 'node-a'"
    case 4: return "NOT \(one)"
    case 5: return "(\(one) OR \(other))"
    case 6: return "\(one) OR \(other)"
    default: return "\(one) AND \(other)"
    }
  }
}
