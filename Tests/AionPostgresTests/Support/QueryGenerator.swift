import AionModel

/// Generates random queries with deterministic results in PostgreSQL, reproducibly from a seed.
struct QueryGenerator {
  /// Numeric, text and boolean columns, by their letters in the templates.
  typealias Columns = [Character: [String]]

  var random: SplitMix64
  private var tableCount = 0

  init(seed: UInt64) { random = SplitMix64(seed: seed) }

  private static let tables: [(name: String, columns: Columns)] = [
    ("nodes", ["n": ["leaders", "followers"], "t": ["node", "endpoint"], "b": ["is_live"]]),
    ("shards", ["n": ["table_id", "shard", "epoch"], "t": ["leader"]]),
    ("replicas", ["n": ["database_id", "table_id", "shard"], "t": ["node", "role"]]),
    ("databases", ["n": ["id", "tablespace_id"], "t": ["name", "owner"], "b": ["is_template"]]),
    ("roles", ["n": ["connection_limit"], "t": ["name"], "b": ["is_superuser", "has_password"]]),
  ]

  private static let constants: Columns = [
    "n": ["0", "1", "2", "100", "-1", "NULL::int"], "b": ["true", "false", "NULL::bool"],
    "t": ["'node-a'", "'leader'", "'shop'", "'anna'", "''", "'ä%'", "NULL::text"],
  ]

  /// `#` and a letter stand for another expression; in `queries`, `%` for the tables.
  private static let expressions: Columns = [
    "n": [
      "(#n + #n)", "(#n - #n)", "(#n * #n)", "(#n / nullif(#n, 0))", "(#n % nullif(#n, 0))",
      "(-#n)", "length(#t)", "coalesce(#n, #n)", "CASE WHEN #b THEN #n ELSE #n END",
      "greatest(#n, #n)", "strpos(#t, #t)", "(#b)::int", "abs(#n)",
      "(SELECT count(*) FROM replicas q WHERE q.node = #t)::int",
    ],
    "t": [
      "(#t || #t)", "upper(#t)", "substr(#t, (#n)::int, 3)", "left(#t, 2)", "right(#t, -2)",
      "coalesce(#t, #t)", "CASE #n WHEN #n THEN #t ELSE #t END", "(#n)::text", "(#b)::text",
      "split_part(#t, '-', 2)", "concat(#t, #b, #n)", "least(#t, #t)", "replace(#t, 'e', #t)",
      "array_to_string(ARRAY[#t, #t], '+', '?')",
    ],
    "b": [
      "(#n = #n)", "(#n < #n)", "(#t = #t)", "(#t <> #t)", "(#t < #t)", "(#b AND #b)", "(#b OR #b)",
      "(NOT #b)", "(#n IS NULL)", "(#t LIKE '%e_')", "(#n IN (#n, #n))", "(#t NOT IN (#t, #t))",
      "(#n BETWEEN #n AND #n)", "(#t IS DISTINCT FROM #t)", "((#n, #t) = (#n, #t))",
      "(#t = ANY (ARRAY[#t, #t]))", "(ARRAY[(#n)::int8, 1] < ARRAY[(#n)::int8])",
      "(#t IN (SELECT q.leader FROM shards q WHERE q.shard = #n))",
      "EXISTS (SELECT 1 FROM nodes q WHERE q.node = #t OR q.endpoint = #t)",
      "((SELECT count(*) FROM shards q WHERE q.table_id = #n) > 1)",
    ],
  ]

  private static let queries = [
    "SELECT #n, #t, #b FROM %",
    "SELECT #n, #t FROM % WHERE #b",
    "SELECT DISTINCT #t, #b FROM % WHERE #b",
    "SELECT #t x, count(*), sum(#n), max(#t), count(*) FILTER (WHERE #b) FROM % GROUP BY 1",
    "SELECT #n x, count(DISTINCT #t), bool_or(#b) FROM % WHERE #b GROUP BY 1 HAVING count(*) > 1",
    "SELECT #b x, array_agg(DISTINCT #n), string_agg(DISTINCT #t, ',') FROM % GROUP BY 1",
    "SELECT #n, #t FROM % UNION SELECT 1, 'leader'",
    "SELECT #n, #t FROM % EXCEPT ALL SELECT 1, 'leader'",
    "WITH w AS (SELECT #n a, #t b FROM % WHERE #b) SELECT a, count(b) FROM w GROUP BY a",
    "SELECT #t, rank() OVER (PARTITION BY #b ORDER BY #n DESC), sum(#n) OVER (ORDER BY #t) FROM %",
  ]

  mutating func query() -> String {
    let (tables, columns) = joined()
    let query = Self.queries.randomElement(using: &random) ?? ""
    return filled(query.replacing("%", with: tables), columns, 2)
  }

  /// Up to three tables, and their columns.
  private mutating func joined() -> (text: String, columns: Columns) {
    var (text, columns) = table()
    for _ in 0..<Int.random(in: 0...2, using: &random) {
      let (other, more) = table()
      let kind = ["JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN"].randomElement(using: &random)
      // PostgreSQL supports a full join only on equality.
      let letter: Character = Bool.random(using: &random) ? "n" : "t"
      let pair = [columns, more].map { $0[letter]?.randomElement(using: &random) ?? "" }
      text += " \(kind ?? "") \(other) ON \(pair[0]) = \(pair[1])"
      columns.merge(more) { $0 + $1 }
    }
    return (text, columns)
  }

  private mutating func table() -> (text: String, columns: Columns) {
    let table = Self.tables[Int.random(in: Self.tables.indices, using: &random)]
    tableCount += 1
    let alias = "t\(tableCount)"
    return ("\(table.name) \(alias)", table.columns.mapValues { $0.map { "\(alias).\($0)" } })
  }

  private mutating func filled(_ template: String, _ columns: Columns, _ depth: Int) -> String {
    var parts = template.split(separator: "#", omittingEmptySubsequences: false)[...]
    var text = String(parts.removeFirst())
    for part in parts {
      guard let letter = part.first else { continue }
      text += expression(letter, columns, depth) + part.dropFirst()
    }
    return text
  }

  private mutating func expression(
    _ letter: Character, _ columns: Columns, _ depth: Int
  ) -> String {
    if depth > 0, Int.random(in: 0..<3, using: &random) > 0 {
      let template = Self.expressions[letter]?.randomElement(using: &random) ?? ""
      return filled(template, columns, depth - 1)
    }
    let constants = Self.constants[letter] ?? []
    let known = Int.random(in: 0..<4, using: &random) > 0 ? columns[letter] ?? [] : []
    return (known.isEmpty ? constants : known).randomElement(using: &random) ?? "NULL"
  }
}
