import AionPostgres
import AionRPC
import AionSQL
import TestSupport
import Testing

/// The compiler rewrites statements for SQLite, and any client may send any text.
@Suite("Any text becomes a query that means the same, or an error")
struct RewriterFuzzTests {
  private static let seeds = UInt64(1)...4

  /// Statements of real clients, with a number wherever they name one of a table.
  private static let captured = AnswersTests.exchanges.map {
    $0.statement.replacing(#/\{[a-z_]+\}/#, with: "16384")
  }

  private let reader: Reader

  init() throws {
    var reader = Reader(source: try .sample(), user: SessionUser("root", as: .admin))
    // Random queries can have billions of rows. Their results do not matter here.
    reader.limits.time = .milliseconds(5)
    self.reader = reader
  }

  @Test("Tokens in any order, and changed statements, end in an answer", arguments: seeds)
  func noise(seed: UInt64) throws {
    var generator = StatementGenerator(seed: seed)
    for _ in 0..<500 {
      let captured = Self.captured.randomElement(using: &generator.random) ?? ""
      for text in [generator.noise(), generator.mutation(of: captured)] {
        #expect(try reader.run(text).last?.hasPrefix("ready") == true, "seed \(seed): \(text)")
      }
    }
  }

  /// A session's first replies and work, without the positions of errors.
  private func start(_ text: String) -> [Session.Action] {
    var session = Session(user: reader.user)
    return session.handle(.query(text)).map { action in
      guard case .send(.error(var error)) = action else { return action }
      error.position = nil
      return .send(.error(error))
    }
  }

  @Test("Space, remarks and capitals change nothing", arguments: seeds)
  func spaces(seed: UInt64) {
    var generator = StatementGenerator(seed: seed)
    for text in Self.captured {
      let respaced = generator.respaced(text)
      #expect(start(text) == start(respaced), "seed \(seed): \(respaced)")
    }
  }

  /// Runs SQL in SQLite's dialect, and returns the rows or the error.
  private func rows(of order: QueryOrder) -> [String] {
    do throws(PostgresError) {
      let cursor = try QueryCursor(
        order.query, order.values, in: reader.source.snapshot, for: order.session, now: .epoch,
        limits: QueryCursor.Limits())
      var lines: [String] = []
      while true {
        let part = try cursor.read(atMost: nil, as: .rows([]))
        lines += Transcript.lines(.send(.rows(part)))
        if part.isLast { return lines.sorted() }
      }
    } catch {
      return ["error \(error.sqlState) \(error.message)"]
    }
  }

  @Test("What means the same to SQLite gives the same rows as it stands", arguments: seeds)
  func sameRows(seed: UInt64) throws {
    var generator = StatementGenerator(seed: seed)
    for _ in 0..<200 {
      let (value, truth) = (generator.number(), generator.condition())
      let (condition, isGrouped) = (generator.condition(), generator.oneIn(4))
      let text = { (table: String) in
        isGrouped
          ? "SELECT \(truth), count(*) FROM \(table) WHERE \(condition) GROUP BY 1"
          : "SELECT shard, node, \(value), \(truth) FROM \(table) WHERE \(condition)"
      }
      guard case .work(.open(let order))? = start(text("replicas")).last else {
        Issue.record("seed \(seed): not taken: \(text("replicas"))")
        continue
      }
      var asItStands = order
      asItStands.query.sql = text("\"public.replicas\"")
      #expect(rows(of: order) == rows(of: asItStands), "seed \(seed): \(text("replicas"))")
    }
  }

  // MARK: - Length

  /// Ways to make a statement long.
  enum Growth: CaseIterable {
    case conjunction, disjunction, list, choice, arguments, values, statements, text, remark, noise

    /// - Returns: The prefix, the repeated part, the separator and the suffix.
    func parts(_ generator: inout StatementGenerator) -> [String] {
      switch self {
      case .conjunction: ["SELECT ", generator.condition(), " AND ", " FROM replicas"]
      case .disjunction: ["SELECT * FROM replicas WHERE ", generator.condition(), " OR ", ""]
      case .list: ["SELECT 5 IN (", generator.number(), ", ", ") FROM replicas"]
      case .choice:
        [
          "SELECT CASE ", "WHEN \(generator.condition()) THEN \(generator.number())", " ",
          " END FROM replicas",
        ]
      case .arguments: ["SELECT coalesce(", generator.number(), ", ", ") FROM replicas"]
      case .values: ["VALUES (", "1, 'a', NULL", "), (", ")"]
      case .statements: ["", "SELECT \(generator.number()) FROM replicas", ";", ""]
      case .text: ["SELECT 'a' || '", "it''s a long text", " ", "'"]
      case .remark: ["SELECT node /*", "it's /* a long */ remark", " ", "*/ FROM nodes"]
      case .noise: ["", generator.noise(), " ", ""]
      }
    }
  }

  /// In quadratic time, the longest statement would take minutes.
  @Test("A long statement is answered", .sweep, .timeLimit(.minutes(5)), arguments: Growth.allCases)
  func growth(growth: Growth) {
    var generator = StatementGenerator(seed: 5)
    let parts = growth.parts(&generator)
    let count = 200_000 / (parts[1].utf8.count + parts[2].utf8.count)
    let repeated = Array(repeating: parts[1], count: count).joined(separator: parts[2])
    var session = Session(user: reader.user)
    let actions = session.handle(.query(parts[0] + repeated + parts[3]))
    guard growth != .noise else { return }
    guard case .work(.open)? = actions.last else {
      Issue.record("\(growth) is refused")
      return
    }
  }
}
